# Runs the README's two commands on a machine that has only the newest Rust, so the set-up downloads every tool.
# It only reports: a new Rust must not keep a site from being published.
name: newest-rust

on:
  push:
    branches: ["**"]
  pull_request:
  # A new Rust or a withdrawn download can break an unchanged checkout.
  schedule:
    - cron: "47 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  readme:
    runs-on: ubuntu-24.04
    container: rust:latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - run: .github/readme-commands.sh
