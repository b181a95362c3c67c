#!/usr/bin/env bash
# Compares the key-value throughput, latency and CPU time per operation of neurod, etcd and redis-server. The
# servers run one at a time, and the results are printed as a Markdown table.
#
#   bench/kv.sh [LOAD...]      (runs all loads by default; requires etcd, redis-server and curl)
#
# The digit at the end of a load's name is the number of nodes.
#
#   put1 put3   puts over 16 connections, each with 64 requests in flight
#   open1       puts at a fixed RATE per second over 16 connections. Latency is measured
#               from the time at which each put was scheduled
#   one1 one3   puts over 100 connections, each with one request in flight
#   get1        linearizable gets over 16 connections, each with 64 requests in flight
#   many1       10,000 connections, 100 of which send MANY_RATE puts per second (neurod only)
#
# Environment variables and their defaults:
#   ROUNDS (1)  SECONDS_EACH (8)  WARMUP (10)  RATE (100000)  MANY_RATE (10000)
#   SERVERS ("neurod redis etcd")  WORK (a new directory under /tmp; must be on the disk being measured)
#
# Each server is restarted and warmed up for each load. etcd and Redis use Debian's defaults, except that
# Redis is set to sync every write (appendfsync always), as etcd does. CPU time is summed over all nodes.
set -euo pipefail
cd "$(dirname "$0")/.."
loads=${*:-put1 open1 one1 get1 many1 put3 one3}
rounds=${ROUNDS:-1}
seconds=${SECONDS_EACH:-8}
warmup=${WARMUP:-10}
rate=${RATE:-100000}
many_rate=${MANY_RATE:-10000}
servers=${SERVERS:-neurod redis etcd}
base=23100
work=${WORK:-$(mktemp -d)}
mkdir -p "$work"
JAVA_HOME=$(bin/find-jdk)
export JAVA_HOME
bench=bench/target/bench/lib
# Give the load generator a young generation that lasts for a whole run, because its GC pauses would be
# counted as server latency.
load_options='-XX:+UseSerialGC -Xms1g -Xmx1g -Xmn900m -XX:+AlwaysPreTouch --enable-native-access=ALL-UNNAMED'
pids=()

# Stops the servers, and kills any that have not exited after five seconds.
stop() {
  local pid
  for pid in ${pids[@]+"${pids[@]}"}; do kill "$pid" 2>/dev/null || true; done
  for _ in $(seq 50); do
    local alive=
    for pid in ${pids[@]+"${pids[@]}"}; do if kill -0 "$pid" 2>/dev/null; then alive=1; fi; done
    [ -n "$alive" ] || break
    sleep 0.1
  done
  for pid in ${pids[@]+"${pids[@]}"}; do kill -9 "$pid" 2>/dev/null || true; done
  wait 2>/dev/null || true
  pids=()
  rm -rf "$work/data"
}
trap 'stop; [ -n "${WORK:-}" ] || rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

[ -d "$bench" ] || ./mvnw -B -ntp -q -pl bench -am package -Dmaven.test.skip
bin/build neurod

port() { echo $((base + $1)); }

start_neurod() {
  local node
  {
    echo nodes:
    for node in $(seq "$1"); do
      echo "  - { id: $node, raft: \"127.0.0.1:$(port "$node")\", edge: \"127.0.0.1:$(port $((node + 50)))\" }"
    done
  } >"$work/data/nodes.yaml"
  for node in $(seq "$1"); do
    bin/neurod --id "$node" --config "$work/data/nodes.yaml" --data-dir "$work/data/$node" --slab-size 64m \
      >"$work/neurod-$node.log" 2>&1 &
    pids+=($!)
  done
}
start_redis() {
  redis-server --port "$(port 1)" --bind 127.0.0.1 --dir "$work/data" --appendonly yes --appendfsync always \
    --save '' >"$work/redis.log" 2>&1 &
  pids+=($!)
}
start_etcd() {
  local node cluster=''
  for node in $(seq "$1"); do cluster=$cluster${cluster:+,}n$node=http://127.0.0.1:$(port $((node + 50))); done
  for node in $(seq "$1"); do
    etcd --name "n$node" --data-dir "$work/data/$node" --initial-cluster "$cluster" --log-level error \
      --listen-client-urls "http://127.0.0.1:$(port "$node")" --quota-backend-bytes 8000000000 \
      --advertise-client-urls "http://127.0.0.1:$(port "$node")" \
      --listen-peer-urls "http://127.0.0.1:$(port $((node + 50)))" \
      --initial-advertise-peer-urls "http://127.0.0.1:$(port $((node + 50)))" >"$work/etcd-$node.log" 2>&1 &
    pids+=($!)
  done
}
neurod_leads() {
  [[ $(curl -s -m 2 "http://127.0.0.1:$(port $(($1 + 50)))/metrics.json") == *'"role":"leader"'* ]]
}
etcd_leads() {
  local status me
  status=$(curl -s -m 2 -d '{}' "http://127.0.0.1:$(port "$1")/v3/maintenance/status" || true)
  me=$(sed -n 's/.*"member_id":"\([0-9]*\)".*/\1/p' <<<"$status")
  [[ -n $me && $status == *"\"leader\":\"$me\""* ]]
}
redis_leads() { redis-cli -p "$(port "$1")" ping >/dev/null 2>&1; }
leader() { # server nodes -> 127.0.0.1:PORT
  local node
  for _ in $(seq 150); do
    for node in $(seq "$2"); do
      if "$1_leads" "$node"; then
        echo "127.0.0.1:$(port "$node")"
        return
      fi
    done
    sleep 0.2
  done
  echo "$1 has no leader" >&2
  return 1
}

measure() { # load server nodes
  local target=${2/neurod/neuro} at options line all
  at=$(leader "$2" "$3") || true # If no leader is found, the row is reported as failed.
  case $1 in
    put*) options="op=put connections=16 inflight=64" ;;
    open*) options="op=put connections=16 rate=$rate" ;;
    one*) options="op=put connections=100 inflight=1" ;;
    get*) options="op=get connections=16 inflight=64" ;;
    many*) options="op=put connections=100 rate=$many_rate silent=9900" ;;
  esac
  # Warm neurod up with a minimum number of operations, because JIT compilation is triggered by call counts
  # instead of time.
  case $2-$1 in
    neurod-one*) options="$options warmops=40000" ;;
    neurod-*3) options="$options warmops=150000" ;;
    neurod-*) options="$options warmops=400000" ;;
  esac
  all=$(IFS=,; echo "${pids[*]}")
  case $1 in get*) # Write the keys before reading them.
    # shellcheck disable=SC2086 # the options must be split into words
    timeout 120 "$JAVA_HOME/bin/java" $load_options -cp "$bench/*" \
      io.neurocache.bench.LoadGenerator target="$target" server="$at" op=put keys=20000 warmup=0 warmops=200000 seconds=1 >/dev/null || true ;;
  esac
  # shellcheck disable=SC2086 # the options must be split into words
  if line=$(timeout $((warmup + seconds + 120)) "$JAVA_HOME/bin/java" $load_options \
    -cp "$bench/*" io.neurocache.bench.LoadGenerator target="$target" server="$at" $options \
    keys=20000 warmup="$warmup" seconds="$seconds" pids="$all" 2>"$work/load.log"); then
    awk -v l="$1" -v s="$2" -v r="$round" -v loadavg="$(cut -d' ' -f1 /proc/loadavg)" '{
      for (i = 1; i <= NF; i++) { split($i, f, "="); v[f[1]] = f[2] }
      printf "| %s | %s | %d | %d | %.2f | %.2f | %.2f | %.1f | %d | %d | %s%s |\n", l, s, r, v["ops_s"], v["p50_ms"],
        v["p99_ms"], v["p999_ms"], v["cpu_us"], v["rss_anon_mib"], v["errors"], loadavg,
        ("kib_a_silent" in v) ? "; " v["kib_a_silent"] " KiB per idle connection" : ""
    }' <<<"$line"
  else
    echo "| $1 | $2 | $round | failed: $(head -c 200 "$work/load.log" | tr '\n' ' ') | | | | | | | |"
  fi
}

echo "| load | server | round | ops/s | p50 ms | p99 ms | p99.9 ms | server CPU us/op | RssAnon MiB | errors | load average |"
echo "|---|---|---|---|---|---|---|---|---|---|---|"
for round in $(seq "$rounds"); do
  for load in $loads; do
    nodes=${load: -1}
    for server in $servers; do
      case $server-$load in
        redis-*3 | redis-many* | etcd-many*) continue ;;
      esac
      mkdir -p "$work/data"
      "start_$server" "$nodes"
      measure "$load" "$server" "$nodes"
      stop
    done
  done
done
