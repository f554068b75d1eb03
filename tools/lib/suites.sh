# shellcheck shell=bash disable=SC2154
# Lets a demo use tests as evidence. To be sourced in the root of the checkout; it needs `bin` and `scratch`.
# A demo does not write a check that a test has. tests/scripts/demos_test.py makes sure that the named tests exist.

# suite FILE TEST…: runs tests of tests/FILE as with --long. A skipped test shows nothing, so it counts as a failure.
suite() {
  local python=python3
  [[ $1 != redis/* ]] || python=/usr/bin/python3  # Another Python doesn't see Debian's python3-redis.
  RINGKV_BIN=$bin RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/security "$python" -B "tests/$1" "${@:2}" \
    >"$scratch/suite" 2>&1 && grep -qx OK "$scratch/suite" && ! grep -q '^Ran 0 tests' "$scratch/suite" && return 0
  tail -n 30 "$scratch/suite"
  return 1
}
