#!/usr/bin/env bash
# Runs the README's two commands as a newcomer does: the tests start while the site is being served.
set -euo pipefail

# A broken download must fail, even if the tool could be installed in another way.
export REPLICARIUM_NO_FALLBACK=1

log=$(mktemp)
cargo xtask serve >"$log" 2>&1 &
server=$!
trap 'cat "$log"; kill "$server"' EXIT
until grep -q '^The whole site is ready' "$log"; do
  kill -0 "$server"
  sleep 5
done
address=$(awk '/^Replicarium is at/ { print $4 }' "$log")

check_pages() {
  for page in "" workshop/ manual/; do
    curl --fail --silent --show-error --head "$address$page"
  done
}

check_pages
cargo xtask test
check_pages
