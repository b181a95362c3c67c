#!/usr/bin/env bash
# shellcheck disable=SC2086 # optional arguments are unquoted, so that they vanish if empty
# Replays the clients of a recorded log on three nodes.
#
#   bench/live.sh TRACE.csv.gz [REQUESTS] [RATE] [ROUNDS]
#
# The default is 30000 requests at 300 per second, 2 rounds. Needs python3.
#
#   SLAB=8m EVICTION=lru ORIGIN_DELAY=0.02   options of the nodes, and the origin's delay in seconds
#   PAUSES=real                              visitors pause as in the trace, see clients.py
#
# Prints one line per run: what clients saw, what the origin sent, and the private memory of the largest node.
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
print(json.dumps({
    "dropped_events": total("events_dropped"),
    "node_private_mb": max(node["process"]["memory_anonymous_bytes"] for node in nodes) >> 20}))'
}

run() {
  local pids=() node
  rm -rf "$work"/node-*
  python3 bench/live/origin.py "$trace" "$origin" "${ORIGIN_DELAY:-0.02}" 86400 &
  pids+=($!)
  for node in 1 2 3; do
    bin/neurod --id "$node" --config "$work/nodes.yaml" --origins "$work/origins.yaml" --data-dir "$work/node-$node" \
      --slab-size "${SLAB:-8m}" --eviction "${EVICTION:-lru}" --prefetch-budget 0 2>"$work/log-$node" &
    pids+=($!)
  done
  until_up "$origin" /count
  for port in "${ports[@]}"; do until_up "$port" /health; done
  sleep 3
  python3 bench/live/clients.py "$trace" "$(IFS=,; echo "${ports[*]}")" "$rate" "$requests" ${PAUSES:-} \
    >"$work/clients"
  echo "$(cat "$work/clients") origin: $(curl -s "http://127.0.0.1:$origin/count") $(nodes_report)"
  kill "${pids[@]}"
  wait "${pids[@]}" 2>/dev/null || true
}

for _ in $(seq "$rounds"); do
  run
done
