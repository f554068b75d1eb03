#!/usr/bin/env bash
# Runs the cluster tests on the programs of the tarball and of the Debian package, for `tools/test --packaged`.
# Usage: tools/lib/packaged_tests.sh [OPTION…] BUILD NAME…      The arguments are those of run_tests.py.
set -euo pipefail
cd "$(dirname "$0")/../.."
dist=${RINGKV_DIST:-build/dist}
unset RINGKV_DIST # kvnode warns of a variable with this prefix that is not one of its settings.

shopt -s nullglob
files=("$dist"/ringkv-*-linux-"$(uname -m)".tar.gz "$dist"/ringkv_*.deb)
if [ ${#files[@]} -eq 0 ]; then
  echo "tools/test: $dist has neither a tarball nor a Debian package; make them with tools/release" >&2
  exit 2
fi

folder=$PWD/build/packaged
status=0
for file in "${files[@]}"; do
  echo "Testing the programs of ${file##*/}"
  rm -rf "$folder"
  mkdir -p "$folder/files" "$folder/bin"
  if [[ $file = *.deb ]]; then dpkg-deb --extract "$file" "$folder/files"; else tar -xf "$file" -C "$folder/files"; fi
  # The tests' own programs are in no package.
  ln -s "$PWD"/build/release/bin/* "$folder/bin/"
  for program in kvnode kvctl kvbench; do
    rm -f "$folder/bin/$program"
    mv "$folder"/files/*/bin/$program "$folder/bin/"
  done
  TEST_PACKAGED_BIN=$folder/bin python3 tools/lib/run_tests.py "$@" || status=1
done
exit $status
