# shellcheck shell=bash
# Real nodes keep their promises under every fault, and the check fails for nodes with a planted bug.
# Usage: tools/demo nemesis [MINUTES]      The default is 2.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh

minutes=${1:-2}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir -p build

claim "$minutes minutes of faults lose no write, bring back no value, miscount no counter and break no lock (build/nemesis.svg)" \
  tools/nemesis --minutes "$minutes" --plot build/nemesis.svg

# is_caught PLANT FAULTS
# shellcheck disable=SC2317  # claim calls it
is_caught() {
  local code=0
  TMPDIR=$scratch tools/nemesis --minutes 0.5 --plant "$1" --faults "$2" | tee "$scratch/verdict" || code=$?
  same 1 "$code" && grep -q '^I[0-9]' "$scratch/verdict"
}
claim "it catches nodes whose deletes forget what they have seen" is_caught forget-tombstone-context kill
claim "it catches nodes that do not merge concurrent increments" is_caught latest-sibling-wins partition

# shellcheck disable=SC2317  # claim calls it
has_double_winner() {
  local code=0
  TMPDIR=$scratch tools/nemesis --minutes 0.2 --faults link --workloads registers --conflict lww | tee "$scratch/verdict" || code=$?
  same 1 "$code" && grep -q '^double winner' "$scratch/verdict"
}
claim "it catches compare-and-set in an lww bucket" has_double_winner
claims_end
