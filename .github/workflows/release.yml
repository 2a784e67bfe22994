# Publishes a commit whose tests have passed in ci.yml. The default branch goes to GitHub Pages with its npm tarball.
# A tag such as v0.1.1 becomes a release with the binaries, the npm tarball and the SCORM packages.
# To enable Pages, choose "GitHub Actions" as the source under Settings > Pages.
name: release

on:
  workflow_call:

permissions:
  contents: read

jobs:
  pages:
    # By default, the github-pages environment accepts only the default branch, and no tags.
    if: github.ref == format('refs/heads/{0}', github.event.repository.default_branch)
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5

  binaries:
    if: github.ref_type == 'tag'
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          # Linked statically, so that they start on any distribution.
          - { runner: ubuntu-24.04, target: x86_64-unknown-linux-musl }
          - { runner: ubuntu-24.04-arm, target: aarch64-unknown-linux-musl }
          - { runner: macos-15, target: aarch64-apple-darwin }
          - { runner: windows-2025, target: x86_64-pc-windows-msvc }
    defaults:
      run:
        shell: bash
    env:
      RUSTUP_TOOLCHAIN: 1.100.1
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
      - name: Install Rust
        run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal --target "$TARGET"
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes musl-tools
      - name: Build, try and pack the command line
        run: |
          cargo install --path . --locked --no-default-features --features cli --target "$TARGET" --root installed
          installed/bin/replicarium run three-copies
          test "$(installed/bin/replicarium --version)" = "replicarium ${GITHUB_REF_NAME#v}"
          cp LICENSE-APACHE LICENSE-MIT THIRD-PARTY-NOTICES.txt installed/bin
          if [ "$RUNNER_OS" = Linux ]; then cp /usr/share/doc/musl/copyright installed/bin/COPYRIGHT-musl; fi
          tar -czf "replicarium-$GITHUB_REF_NAME-$TARGET.tar.gz" -C installed/bin .
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.target }}
          path: replicarium-*.tar.gz
          if-no-files-found: error

  attach:
    needs: binaries
    # A binary that fails to build is left out, and withholds nothing else.
    if: ${{ !cancelled() && github.ref_type == 'tag' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          merge-multiple: true
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum replicarium-* > SHA256SUMS
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" replicarium-* SHA256SUMS --clobber
