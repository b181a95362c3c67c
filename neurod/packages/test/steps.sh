# shellcheck shell=bash
# Helper functions for the test scenarios. Each scenario writes its logs to the working directory and finds
# the packages in $PACKAGES.
tests=$(dirname "${BASH_SOURCE[0]}")
failed_steps=0

# await COMMAND...: repeats a command until it succeeds, for up to ten minutes.
await() {
  local deadline=$((SECONDS + ${AWAIT_SECONDS:-600}))
  until "$@" >await.log 2>&1; do
    if ((SECONDS > deadline)); then
      cat await.log >&2
      echo "timed out: $*" >&2
      exit 1
    fi
    sleep "${PAUSE_SECONDS:-1}"
  done
}

# prints PATTERN COMMAND...: succeeds if the command prints a line that matches PATTERN.
prints() {
  local output
  output=$("${@:2}" 2>&1) || true
  echo "$output"
  grep -qE -- "$1" <<<"$output"
}

# has_voters COUNT COMMAND...: succeeds if the command, which must run "neuroctl status", reports a healthy
# cluster of COUNT nodes that are all voters.
has_voters() {
  local status
  status=$("${@:2}") || true
  echo "$status" | tee -a steps.log
  grep -q "^Healthy: $1 of $1" <<<"$status" && ! grep -q ' learner ' <<<"$status"
}

# loads_models FUNCTION: calls a function with each page's URL until it prints that the models are loaded. Only the
# node that owns a page makes a forecast for it.
loads_models() {
  local page
  for page in {0..19}; do
    if prints 'loaded the shipped models' "$1" "https://example.com/$page.txt"; then return; fi
  done
  echo "no forecast has loaded the models" >&2
  return 1
}

# start_load ADDRESS PORT [CA-FILE]: starts sending requests for example.com in the background.
start_load() {
  python3 "$tests/load.py" "$@" >>load.log &
  load=$!
}

stop_load() { if [ -n "${load:-}" ]; then kill "$load"; fi; }

# measure FUNCTION: runs a function, and prints its duration and the results of the requests sent while it
# ran.
measure() {
  local before started=$SECONDS
  touch load.log
  before=$(wc -l <load.log)
  echo "== $1" >>steps.log
  "$1" >>steps.log
  tail -n "+$((before + 1))" load.log >"$1.requests"
  awk -v step="${1//_/ }" -v seconds=$((SECONDS - started)) '{ count[$2]++ }
    END { printf "%-36s %4d s %6d requests %6d hits %4d failed\n", step, seconds, NR, count["hit"], count["failed"] }' "$1.requests"
}

# step FUNCTION: works like measure, but marks the step as failed if any request fails. Later steps still run.
step() {
  measure "$1"
  forbid ' failed ' "$1"
}

# forbid PATTERN STEP: marks the step as failed if any line in its request log matches PATTERN.
forbid() { if grep -m 5 -P "$1" "$2.requests"; then failed_steps=$((failed_steps + 1)); fi; }

finish() {
  if ((failed_steps > 0)); then echo "$failed_steps steps failed" >&2 && exit 1; fi
}
