#!/usr/bin/env bash
# Gradescope runs this once, when it builds the autograder's image.
set -euo pipefail
cd "$(dirname "$0")"

# The Node of older Ubuntu images is too old for Replicarium.
if ! node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2> /dev/null; then
  version=v26.15.1
  archive="node-$version-linux-x64.tar.gz"
  apt-get update
  apt-get install --yes ca-certificates curl libatomic1
  curl --fail --silent --show-error --remote-name-all "https://nodejs.org/dist/$version/"{"$archive",SHASUMS256.txt}
  sha256sum --check --ignore-missing SHASUMS256.txt
  tar -xzf "$archive" -C /usr/local --strip-components=1
fi

tar -xzf replicarium-*.tgz
