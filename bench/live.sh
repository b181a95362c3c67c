#!/usr/bin/env bash
# shellcheck disable=SC2086 # optional arguments are unquoted, so that they are omitted if empty
# Replays a recorded request trace against a three-node cluster.
#
#   bench/live.sh TRACE.csv.gz [REQUESTS] [RATE] [ROUNDS]
#
# By default, it runs two rounds of 30,000 requests at 300 requests per second. Requires python3.
#
#   SLAB=8m EVICTION=lru ORIGIN_DELAY=0.02   set the cache size, eviction policy and origin delay in seconds
#   PAUSES=real                              keep the trace's pauses between requests (see clients.py)
#
# Each round prints one line with the clients' measurements, the origin's request and byte counts, and the
# highest private memory usage of any node.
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
  echo "port $1 is not responding" >&2
  exit 1
}

nodes_report() { # Prints the total number of dropped events and the highest private memory usage.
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
      --slab-size "${SLAB:-8m}" --eviction "${EVICTION:-lru}" --prefetch-time 0 2>"$work/log-$node" &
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
