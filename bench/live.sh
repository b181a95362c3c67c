#!/usr/bin/env bash
# shellcheck disable=SC2086 # optional arguments are unquoted, so that they vanish if empty
# Replays the clients of a recorded log on three nodes: with prefetching off, thrifty, normal, and thrifty while a
# trainer runs, alternating.
#
#   bench/live.sh TRACE.csv.gz [REQUESTS] [RATE] [ROUNDS]
#
# The default is 30000 requests at 300 per second, 2 rounds. Needs python3.
#
#   MODES="off thrifty normal trainer"       modes to run, in this order
#   SLAB=8m EVICTION=lru ORIGIN_DELAY=0.02   options of the nodes, and the origin's delay in seconds
#   PAUSES=real                              visitors pause as in the trace, see clients.py
#
# Prints one line per run: what clients saw, what the origin sent, what all nodes prefetched, the private memory of the
# largest node, and the peak memory of the trainer.
set -euo pipefail
cd "$(dirname "$0")/.."
trace=$1 requests=${2:-30000} rate=${3:-300} rounds=${4:-2}
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait 2>/dev/null || true; rm -rf "$work"' EXIT
ports=(29401 29402 29403)
origin=29400

{
  echo "nodes:"
  for node in 1 2 3; do
    echo "  - { id: $node, raft: \"127.0.0.1:2941$node\", edge: \"127.0.0.1:${ports[node - 1]}\" }"
  done
} >"$work/nodes.yaml"
printf 'origins:\n  - { pattern: "**", origin: "http://127.0.0.1:%s" }\n' "$origin" >"$work/origins.yaml"

until_up() { # PORT PATH
  for _ in $(seq 150); do curl -sfo /dev/null "http://127.0.0.1:$1$2" && return; sleep 0.2; done
  echo "port $1 does not respond" >&2
  exit 1
}

nodes_report() { # of all nodes: the sums that matter, and the private memory of the largest
  for port in "${ports[@]}"; do curl -s "http://127.0.0.1:$port/metrics.json"; echo; done | python3 -c '
import json, sys
nodes = [json.loads(line) for line in sys.stdin]
total = lambda name: sum(node["predict"][name] for node in nodes)
prefetches, used, late, unused = (total(name) for name in ("prefetches", "prefetch_hits", "prefetch_late", "prefetch_unused"))
print(json.dumps({
    "prefetches": prefetches, "used": used, "late": late, "unused": unused,
    "precision": round((used + late) / max(1, used + late + unused), 3),
    "dropped_events": total("events_dropped"),
    "node_private_mb": max(node["process"]["memory_anonymous_bytes"] for node in nodes) >> 20}))'
}

run() { # NAME PREFETCH yes|no (with a trainer)
  local pids=() node trainer_kb=0
  rm -rf "$work"/node-*
  python3 bench/live/origin.py "$trace" "$origin" "${ORIGIN_DELAY:-0.02}" 86400 &
  pids+=($!)
  for node in 1 2 3; do
    bin/neurod --id "$node" --config "$work/nodes.yaml" --origins "$work/origins.yaml" --data-dir "$work/node-$node" \
      --slab-size "${SLAB:-8m}" --eviction "${EVICTION:-lru}" --prefetch "$2" 2>"$work/log-$node" &
    pids+=($!)
  done
  until_up "$origin" /count
  for port in "${ports[@]}"; do until_up "$port" /health; done
  sleep 3
  if [ "$3" = yes ]; then
    bin/neurod train --trace "$trace" --until 0.5 --out "$work/model" --seconds 600 --steps 1000000 \
      >/dev/null 2>"$work/train.log" &
    pids+=($!)
    local trainer=$!
    sleep 10
  fi
  python3 bench/live/clients.py "$trace" "$(IFS=,; echo "${ports[*]}")" "$rate" "$requests" ${PAUSES:-} \
    >"$work/clients"
  if [ "$3" = yes ]; then
    trainer_kb=$(sed -n 's/^VmHWM:[[:space:]]*\([0-9]*\).*/\1/p' "/proc/$trainer/status")
  fi
  echo "$1 $(cat "$work/clients") origin: $(curl -s "http://127.0.0.1:$origin/count") $(nodes_report)" \
    "trainer_mb: $((trainer_kb >> 10))"
  kill "${pids[@]}"
  wait "${pids[@]}" 2>/dev/null || true
}

for _ in $(seq "$rounds"); do
  for mode in ${MODES:-off thrifty normal trainer}; do
    case $mode in
      trainer) run thrifty+trainer thrifty yes ;;
      *) run "$mode" "$mode" no ;;
    esac
  done
done
