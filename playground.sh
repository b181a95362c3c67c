#!/usr/bin/env bash
# Runs a demo that builds NeuroCache, starts an origin server and a three-node cluster, and sends real
# requests to show caching, prediction, purging and failover. Requires bash, curl, coreutils and JDK 25.
set -euo pipefail

usage() {
  cat <<'TXT'
usage: ./playground.sh [--once]    run the demo and keep the cluster running (--once stops it afterward)
       ./playground.sh stop        stop a cluster that is still running

environment: NEURO_PORT (8080)          HTTP port of the first node, TCP and UDP; other nodes use the following ports
             NEURO_RAFT_PORT (7000)     Raft port of the first node; other nodes use the following ports.
                                        Default: NEURO_PORT - 1080
             NEURO_ORIGIN_PORT (9000)   port of the demo origin
             NO_COLOR                   disables colors
exit status: 0 all checks passed, 1 a check failed, 2 invalid usage
TXT
}

root=$(CDPATH='' cd -- "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
release=$root/target/neurocache
state=$root/.playground
port=${NEURO_PORT:-8080}
raft_port=${NEURO_RAFT_PORT:-$((port - 1080))}
origin_port=${NEURO_ORIGIN_PORT:-9000}
nodes='1 2 3'
edge=http://127.0.0.1:$port
secure_edge=https://127.0.0.1:$port
origin=http://127.0.0.1:$origin_port
start_deadline_seconds=60
stop_deadline_seconds=20
visitor_seconds=16

bold='' dim='' green='' red='' plain=''
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ]; then
  bold=$'\e[1m' dim=$'\e[2m' green=$'\e[32m' red=$'\e[31m' plain=$'\e[0m'
fi

say() { printf '%s\n' "$*"; }
die() {
  printf 'playground: %s\n' "$*" >&2
  exit 1
}

# ---- processes

# Succeeds if the process is running and belongs to the playground. The command line is checked because the
# process ID may have been reused. A newly forked process still has this script's command line.
alive() {
  kill -0 "$1" 2>/dev/null || return 1
  ! grep -sq '^State:.Z' "/proc/$1/status" || return 1
  # Accept an empty command line, which occurs briefly during exec.
  case $(tr -d '\0' 2>/dev/null <"/proc/$1/cmdline") in
    '' | *neurod* | *playground*) ;;
    *) return 1 ;;
  esac
}

running_pid() {
  local pid
  pid=$(cat "$state/$1.pid" 2>/dev/null) || return 1
  [ -n "$pid" ] && alive "$pid" && printf '%s\n' "$pid"
}

# Stops a process with SIGTERM, and sends SIGKILL if it does not exit in time. It is not an error if the
# process has already stopped.
stop_one() {
  local name=$1 pid tries=$((stop_deadline_seconds * 5))
  pid=$(running_pid "$name") || { rm -f "$state/$name.pid"; return 0; }
  kill -TERM "$pid" 2>/dev/null || true
  while alive "$pid" && [ "$tries" -gt 0 ]; do
    sleep 0.2
    tries=$((tries - 1))
  done
  if alive "$pid"; then
    say "$name did not stop within $stop_deadline_seconds s: killing it"
    kill -KILL "$pid" 2>/dev/null || true
  fi
  rm -f "$state/$name.pid"
}

stop_all() {
  local node
  stop_one visitors
  for node in $nodes; do stop_one "neurod-$node"; done
  stop_one origin
}

any_running() {
  local name
  for name in visitors origin neurod-1 neurod-2 neurod-3; do
    running_pid "$name" >/dev/null && return 0
  done
  return 1
}

# wait_for NAME URL [TEXT]: waits until the URL returns 200 with TEXT in the body. Fails if the named process
# exits or the deadline passes.
wait_for() {
  local name=$1 url=$2 text=${3:-} tries=$((start_deadline_seconds * 5)) pid body
  while [ "$tries" -gt 0 ]; do
    body=$(curl -f "$url" 2>/dev/null) && [[ $body == *"$text"* ]] && return 0
    if ! pid=$(running_pid "$name"); then
      tail -n 20 "$state/$name.log" >&2
      die "$name exited during startup; see the log above and in $state/$name.log"
    fi
    sleep 0.2
    tries=$((tries - 1))
  done
  tail -n 20 "$state/$name.log" >&2
  die "$name (process $pid) did not respond at $url within $start_deadline_seconds s; see the end of its log above"
}

require_free() {
  if (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; then
    die "port $1 is in use. Stop the program that uses it, or choose another port, for example $2=$(($1 + 10)) ./playground.sh"
  fi
}

start_origin() {
  nohup "$JAVA_HOME/bin/java" "${helper_options[@]}" io.neurocache.neurod.demo.DemoOrigin --port "$origin_port" >"$state/origin.log" 2>&1 </dev/null &
  echo $! >"$state/origin.pid"
  disown
  wait_for origin "$origin/stats"
}

edge_of() { printf 'http://127.0.0.1:%d\n' $((port + $1 - 1)); }

launch_neurod() {
  nohup "$root/bin/neurod" --id "$1" --config "$state/nodes.yaml" \
    --data-dir "$state/data-$1" --slab-size 128m >>"$state/neurod-$1.log" 2>&1 </dev/null &
  echo $! >"$state/neurod-$1.pid"
  disown
}

# Waits until a node is in contact with the leader. A restarted node's health check returns 200 before that,
# but the node needs a new lease from the leader to serve cache hits.
wait_for_lease() { wait_for "neurod-$1" "$(edge_of "$1")/health" '"raft":"ok"'; }

start_neurod() {
  launch_neurod "$1"
  wait_for_lease "$1"
}

# Starts all nodes before waiting for any of them, because a single node cannot elect a leader.
start_cluster() {
  local node output
  for node in $nodes; do launch_neurod "$node"; done
  for node in $nodes; do wait_for_lease "$node"; done
  # Use the shared configuration, because the dashboard cannot change a file that is passed with --origins.
  output=$(neuroctl config apply "$state/origins.yaml" 2>&1) || die "cannot apply $state/origins.yaml: $output"
}

# ---- requests and checks

steps=0
failures=0

step() {
  steps=$((steps + 1))
  printf '\n%s%d. %s%s\n' "$bold" "$steps" "$1" "$plain"
}

show_line() { printf '   %s$%s %s\n' "$dim" "$plain" "$1"; }

# Prints a command, quoted so that it can be pasted into a shell.
show() {
  local word line=''
  for word in "$@"; do
    case $word in
      *[!A-Za-z0-9_./:=@%,+-]* | '') line="$line '$word'" ;;
      *) line="$line $word" ;;
    esac
  done
  show_line "${line# }"
}

interesting='^(HTTP/|cache-status:|age:|etag:|content-range:|alt-svc:|demo-request:)'

# Splits a response into headers and body, and prints the headers that are relevant to the demo.
read_response() {
  LC_ALL=C sed -n '1,/^\r*$/p' "$work/response" | tr -d '\r' >"$work/head"
  LC_ALL=C sed '1,/^\r*$/d' "$work/response" >"$work/body"
  grep -iE "$interesting" "$work/head" | sed 's/^/     /' || true
}

# Prints and runs "curl -i ...".
request() {
  show curl -i "$@"
  if ! curl -i "$@" >"$work/response" 2>"$work/error"; then
    sed 's/^/     /' "$work/error"
  fi
  read_response
}

# origin_count COUNTER PATH: prints the origin's count of requests or 304 responses for a path.
origin_count() {
  curl -G --data-urlencode "of=$2" "$origin/stats" | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"
}

passed() { printf '     %sok%s      %s\n' "$green" "$plain" "$1"; }

failed() {
  failures=$((failures + 1))
  printf '     %sFAILED%s  expected: %s\n             actual:   %s\n' "$red" "$plain" "$1" "$2"
}

# expect DESCRIPTION EXPECTED ACTUAL: checks that two values are equal.
expect() {
  if [ "$2" = "$3" ]; then passed "$1"; else failed "$1 ($2)" "${3:-nothing}"; fi
}

# expect_status DESCRIPTION PATTERN: checks that the last response's status line starts with PATTERN.
expect_status() {
  local line
  line=$(head -n 1 "$work/head")
  case $line in
    $2*) passed "$1" ;;
    *) failed "$1 ($2)" "${line:-no response}" ;;
  esac
}

# expect_header DESCRIPTION NAME REGEX: checks that the named header of the last response matches REGEX.
expect_header() {
  local line
  line=$(grep -i "^$2:" "$work/head" | head -n 1 || true)
  if printf '%s\n' "$line" | grep -qiE "^$2: *.*$3"; then
    passed "$1"
  else
    failed "$1 ($2 with $3)" "${line:-no $2}"
  fi
}

# Polls the Location of a 202 response until every node has applied the write. A write returns 202 when a node
# is slow to confirm it, which can happen on a busy machine.
await_confirmation() {
  local url
  url=$edge$(header Location)
  for _ in $(seq $((start_deadline_seconds * 5))); do
    if curl "$url" | grep -q '"pending":\[\]'; then break; fi
    sleep 0.2
  done
  request "$url"
}

# expect_confirmed DESCRIPTION PATTERN: works like expect_status, but waits for confirmation if the write is
# still pending.
expect_confirmed() {
  if grep -q '^HTTP/1.1 202' "$work/head"; then
    await_confirmation
    expect_status "$1" "HTTP/1.1 200"
  else
    expect_status "$1" "$2"
  fi
}

header() { sed -n "s/^$1: *//Ip" "$work/head" | head -n 1; }

# ---- the demo

demo_hits() {
  step "Miss: the first request waits for the origin"
  request "$edge/picture.png"
  expect_status "the picture is returned" "HTTP/1.1 200"
  expect_header "the cache requested it from the origin" Cache-Status 'fwd='

  step "Hit: the second request is served from the cache"
  request "$edge/picture.png"
  expect_header "it was a cache hit" Cache-Status '; *hit'
  expect_header "the response has an Age header" Age '[0-9]'
  expect "the origin received one request" 1 "$(origin_count requests /picture.png)"

  step "Conditional request: the client has the current version"
  request -H "If-None-Match: $(header ETag)" "$edge/picture.png"
  expect_status "the response is 304 without a body" "HTTP/1.1 304"
}

demo_ranges() {
  local whole
  step "Range request for part of a 20 MB file"
  request -r 1000000-1999999 "$edge/video.bin"
  expect_status "the response is 206" "HTTP/1.1 206"
  expect_header "it has the requested range" Content-Range 'bytes 1000000-1999999/20971520'
  whole=$(curl -r 1000000-1999999 "$origin/video.bin" | cksum)
  expect "the bytes match the origin" "$whole" "$(cksum <"$work/body")"
}

demo_revalidation() {
  local node before
  step "Revalidation: the page is stale after two seconds, and the origin confirms it with a 304"
  request "$edge/short"
  expect_status "the page is returned" "HTTP/1.1 200"
  # Cache the page on every node, because on a busy machine another node may take over from the node that
  # normally fetches this URL.
  for node in $nodes; do curl -H "Host: ${edge#http://}" "$(edge_of "$node")/short" >/dev/null; done
  show sleep 3
  sleep 3
  before=$(origin_count not_modified /short)
  request "$edge/short"
  expect_status "the page is returned again" "HTTP/1.1 200"
  expect_header "the cache revalidated the stale page" Cache-Status 'fwd=stale'
  expect "the origin responded with 304" $((before + 1)) "$(origin_count not_modified /short)"
}

demo_objects() {
  step "Your own objects: PUT, GET, DELETE"
  request -X PUT -H 'Content-Type: text/plain' -d 'hello from the playground' "$edge/cache/hello"
  expect_confirmed "it is stored" "HTTP/1.1 201"
  request "$edge/cache/hello"
  expect "it is returned" "hello from the playground" "$(cat "$work/body")"
  request -X DELETE "$edge/cache/hello"
  expect_confirmed "it is purged" "HTTP/1.1 204"
  request "$edge/cache/hello"
  expect_status "it is no longer cached" "HTTP/1.1 404"
}

demo_protocols() {
  step "TLS and HTTP/2 on the same port"
  if curl -V | grep -q HTTP2; then
    say "     (http and https are cached separately, because many sites redirect from one to the other)"
    request -k --http2 "$secure_edge/picture.png"
    expect_status "the response came over HTTP/2" "HTTP/2 200"
    expect_header "it advertises HTTP/3" Alt-Svc 'h3='
    request --http2-prior-knowledge "$edge/picture.png"
    expect_status "HTTP/2 also works without TLS" "HTTP/2 200"
    expect_header "it is the copy stored by the HTTP/1.1 request" Cache-Status '; *hit'
  else
    say "     skipped: this curl was built without HTTP/2"
  fi

  step "HTTP/3 over UDP (with a small client that accepts the development certificate)"
  show java --enable-native-access=ALL-UNNAMED -Dlogback.configurationFile=demo/logback.xml \
    -cp "${helper_classes//"$root/"/}" io.neurocache.neurod.demo.Http3Get "$secure_edge/picture.png"
  "$JAVA_HOME/bin/java" "${helper_options[@]}" io.neurocache.neurod.demo.Http3Get "$secure_edge/picture.png" \
    2>"$work/response" >"$work/h3-body" || cat "$work/response"
  read_response
  expect_status "the response came over HTTP/3" "HTTP/3 200"
  expect_header "it is the copy fetched by the HTTP/2 request" Cache-Status '; *hit'
  expect "the bytes match the origin" "$(curl "$origin/picture.png" | cksum)" "$(cksum <"$work/h3-body")"
}

demo_collapsing() {
  local path="/slow?ms=1000&run=$$" i pids=() succeeded=0
  step "Request collapsing: 20 clients request a page that takes the origin one second"
  show_line "for i in \$(seq 20); do curl '$edge$path' & done; wait"
  for i in $(seq 20); do
    curl -f "$edge$path" >"$work/reader-$i" 2>&1 &
    pids+=($!)
  done
  for i in "${pids[@]}"; do
    if wait "$i"; then succeeded=$((succeeded + 1)); fi
  done
  expect "all requests succeeded" 20 "$succeeded"
  show curl -G --data-urlencode "of=$path" "$origin/stats"
  curl -G --data-urlencode "of=$path" "$origin/stats" | sed 's/^/     /'
  expect "the origin received one request" 1 "$(origin_count requests "$path")"
}

# kill_node ID: kills a node without a clean shutdown.
kill_node() {
  local pid
  pid=$(running_pid "neurod-$1")
  show kill -9 "$pid"
  kill -KILL "$pid"
  while alive "$pid"; do sleep 0.1; done
}

demo_edges() {
  local path="/slow?ms=1000&edges=$$" node pids=() succeeded=0
  step "Shared fetch: all three edges get a request for an uncached page, but only one contacts the origin"
  show_line "for edge in$(for node in $nodes; do printf ' %s' "$(edge_of "$node")"; done); do curl -H 'Host: site.example.com' \"\$edge$path\" & done; wait"
  for node in $nodes; do
    curl -f -H 'Host: site.example.com' "$(edge_of "$node")$path" >"$work/edge-$node" 2>&1 &
    pids+=($!)
  done
  for node in "${pids[@]}"; do
    if wait "$node"; then succeeded=$((succeeded + 1)); fi
  done
  expect "all requests succeeded" 3 "$succeeded"
  expect "the origin received one request" 1 "$(origin_count requests "$path")"
  for node in $nodes; do
    request -H 'Host: site.example.com' "$(edge_of "$node")$path"
    expect_header "edge $node has it in its cache" Cache-Status 'hit'
  done
}

demo_purge() {
  local node first
  step "Purge by tag: after a new edition of the news is published, one request purges the old edition from all three edges"
  first=$(curl "$origin/news")
  for node in $nodes; do
    curl -o /dev/null "$(edge_of "$node")/news"
    expect "edge $node has cached it" "$first" "$(curl "$(edge_of "$node")/news")"
  done
  request "$origin/publish"
  request -X POST -d '{"tags":["news"]}' "$(edge_of 2)/purge"
  expect_confirmed "edge 2 confirms the purge" "HTTP/1.1 200"
  for node in $nodes; do
    request "$(edge_of "$node")/news"
    expect "edge $node serves the new edition" "$(curl "$origin/news")" "$(cat "$work/body")"
  done

  step "Purge with an unresponsive edge: it could still serve the old edition, so the purge is pending"
  show kill -STOP "$(running_pid neurod-3)"
  kill -STOP "$(running_pid neurod-3)"
  curl -o /dev/null "$origin/publish"
  request -X POST -d '{"tags":["news"]}' "$edge/purge"
  expect_status "the purge is accepted but still pending" "HTTP/1.1 202"
  show kill -CONT "$(running_pid neurod-3)"
  kill -CONT "$(running_pid neurod-3)"
  await_confirmation
  expect_status "the purge is confirmed once the edge is back" "HTTP/1.1 200"
  request "$(edge_of 3)/news"
  expect "edge 3 serves the new edition" "$(curl "$origin/news")" "$(cat "$work/body")"
}

metric() { curl "$1/metrics.json" | sed -n "s/.*\"$2\":\([0-9]*\).*/\1/p"; }

# Runs neuroctl against the first demo node, even if the user is logged in to another cluster.
neuroctl() { NEURO_BUILD=never NEURO_URL=$edge NEURO_DATA_DIR=$state/data-1 "$root/bin/neuroctl" "$@" --timeout 30s; }

kv_demo() { "$JAVA_HOME/bin/java" "${helper_options[@]}" io.neurocache.neurod.demo.KvDemo "$@"; }

demo_leader() {
  local leader writer keys
  step "Failover: the leader is killed while a client writes keys through the Raft port"
  show_line "KvDemo write $raft_nodes acknowledged 5"
  kv_demo write "$raft_nodes" "$work/acknowledged" 5 >"$work/writer" 2>&1 &
  writer=$!
  sleep 2
  leader=$(metric "$edge" leader)
  say "     node $leader is the leader"
  kill_node "${leader:-1}"
  if wait "$writer"; then passed "the client continued with a new leader"; else failed "the client continues with a new leader" "it stopped"; fi
  sed 's/^/     /' "$work/writer"
  show bin/neurod --id "$leader" --config .playground/nodes.yaml ...
  start_neurod "${leader:-1}"
  show_line "KvDemo verify $raft_nodes acknowledged"
  if kv_demo verify "$raft_nodes" "$work/acknowledged" >"$work/verified" 2>&1; then
    passed "no acknowledged write was lost"
  else
    failed "no acknowledged write was lost" "some were lost"
  fi
  tail -n 3 "$work/verified" | sed 's/^/     /'
  keys=$(metric "$(edge_of "${leader:-1}")" keys)
  say "     the restarted node has $keys keys"
}

# Starts simulated visitors in the background. They finish before the steps that pause or kill nodes.
start_visitors() {
  "$JAVA_HOME/bin/java" "${helper_options[@]}" io.neurocache.neurod.demo.Visitors "$edge" "$origin" "$visitor_seconds" \
    >"$work/visitors" 2>&1 &
  visitors=$!
}

demo_prediction() {
  step "Prediction: meanwhile, simulated visitors have been browsing two identical shops whose pages expire after 4 s"
  say "     (prefetching is enabled for /shop/warm/, while /shop/cold/ has \"prefetch: off\")"
  show_line "Visitors $edge $origin $visitor_seconds"
  if wait "$visitors"; then passed "all requests succeeded"; else failed "all requests succeed" "an error"; fi
  sed 's/^/     /' "$work/visitors"
  expect "objects were prefetched" yes "$([ "$(metric "$edge" prefetches)" -gt 0 ] && echo yes)"
  if curl "$edge/metrics.json" | grep -q '"model":"shipped"'; then
    expect "GPT-2 and the agent ran on ONNX Runtime" yes "$([ "$(metric "$edge" forecasts)" -gt 0 ] && echo yes)"
  else
    say "     the models cannot run on this machine, so prefetching fell back to the \"rate\" rule; see .playground/neurod-1.log"
  fi
  show bin/neuroctl explain "$edge/shop/warm/5" --edge "${edge#http://}"
  neuroctl explain "$edge/shop/warm/5" | grep -iE 'chance|refreshed' | sed 's/^/     /' || true
}

# visit_account NAME NUMBER [SUFFIX]: requests the account page as the named visitor, from that visitor's address.
visit_account() {
  curl -H 'Host: shop.example' -H "X-Forwarded-For: 203.0.113.$2" -b "user=$1" "$edge/account${3:-}"
}

demo_leak() {
  local tries
  step "Self-check: the origin marks a personal page as public by mistake, and the cache notices"
  visit_account alice 1 >/dev/null
  show curl -H 'Host: shop.example' -b user=bob "$edge/account"
  expect "at first, Bob gets Alice's page, as he would from any cache" "signed in as user=alice" "$(visit_account bob 2)"
  say "     (about one hit in a thousand is checked against the origin, so Bob and other visitors keep coming)"
  for ((tries = 0; tries < 50; tries++)); do
    visit_account bob 2 '#[1-100]' >/dev/null
    [ "$(origin_count requests /account)" -lt 3 ] || break
  done
  for ((tries = 10; tries < 250; tries++)); do
    visit_account "visitor$tries" "$tries" >/dev/null
    request -H 'Host: shop.example' "$edge/account" >/dev/null
    [[ $(header Cache-Status) != *personalized* ]] || break
    sleep 0.1
  done
  request -H 'Host: shop.example' -b user=carol "$edge/account"
  expect_header "the page is no longer shared" Cache-Status 'detail=personalized'
  expect "Carol gets her own page" "signed in as user=carol" "$(cat "$work/body")"
  show bin/neuroctl audit shop.example
  neuroctl audit shop.example | sed 's/^/     /' || failed "the report is shown" "an error"
}

demo_auto() {
  local tries
  step "stale-while-revalidate: auto serves an expired page without waiting, because the page has not been changing"
  # The page was first requested when the demo started. This revalidation shows that it has not changed since then.
  request "$edge/steady"
  for ((tries = 0; tries < 20; tries++)); do
    show sleep 1.1
    sleep 1.1
    request "$edge/steady"
    [[ $(header Cache-Status) != *auto-stale* ]] || break
  done
  expect_header "it is served from the cache and revalidated in the background" Cache-Status 'hit.*detail=auto-stale'
}

demo_restart() {
  step "Crash recovery: a killed node keeps its cache"
  kill_node 1
  show bin/neurod --id 1 --config .playground/nodes.yaml --data-dir .playground/data-1 --slab-size 128m
  start_neurod 1
  request "$edge/picture.png"
  expect_header "the picture is still cached" Cache-Status '; *hit'
}

demo() {
  curl -o /dev/null "$edge/steady"
  demo_hits
  demo_ranges
  start_visitors
  demo_revalidation
  demo_objects
  demo_protocols
  demo_collapsing
  demo_edges
  demo_leak
  demo_auto
  demo_prediction
  demo_purge
  demo_restart
  demo_leader
}

# Simulates one visit to the given node. The visitor requests a product page and its assets, followed by the
# news, a private page or a broken link.
visit() {
  local shop product=$((RANDOM % (1 + RANDOM % 20) + 1)) agents=(Firefox/140.0 Chrome/140.0 Safari/605.1) more=(private missing news news news)
  shop=$(edge_of "$1")
  curl -H 'Host: shop.example' -H "X-Forwarded-For: 198.51.100.$((RANDOM % 250 + 1))" -A "Mozilla/5.0 ${agents[RANDOM % 3]}" \
    "$shop/"{"shop/warm/$product","shop/warm/$product.svg",style.css,app.js,logo.svg,picture.png,"${more[RANDOM % 5]}"}
}

# Generates traffic for the dashboard until the origin stops. Errors are ignored, because the user may stop
# nodes to see what happens.
keep_visiting() {
  (
    trap '' HUP
    while running_pid origin; do
      for node in $nodes; do visit "$node" || true; done
      sleep 0.7
    done
  ) >/dev/null 2>&1 </dev/null &
  echo $! >"$state/visitors.pid"
  disown
}

next_steps() {
  cat <<TXT

${bold}The cluster is still running.${plain} What to try next:
   open $edge/ in a browser to see how each resource was loaded
   open $(neuroctl ui)
      to watch simulated traffic to shop.example on the dashboard. This link works only once;
      to get a new link, run bin/neuroctl ui --endpoints $raft_nodes
   bin/neuroctl status --endpoints $raft_nodes
   bin/neuroctl predict status --endpoints $raft_nodes
   curl -i '$edge/slow?ms=1500'        takes 1.5 s the first time, and is instant after that
   curl -i $edge/language -H 'Accept-Language: de'
   curl $edge/metrics.json
   curl $origin/stats                        counts the requests that reached the origin
   tail -f .playground/neurod-?.log .playground/origin.log
   ./playground.sh stop
TXT
}

# ---- main program

prepare() {
  local tool
  for tool in curl cksum nohup sed grep; do
    command -v "$tool" >/dev/null || die "$tool is required but not installed"
  done
  JAVA_HOME=$("$root/bin/find-jdk") || exit 1
  export JAVA_HOME
  # Postpone creating the JVM's AOT cache, because that takes longer than the demo itself.
  NEURO_AOT=never "$root/bin/build" || exit 1
  helper_classes="$release/lib/*:$release/demo/*"
  helper_options=(-XX:+UseSerialGC -Xmx64m --enable-native-access=ALL-UNNAMED
    -Dlogback.configurationFile=demo/logback.xml -cp "$helper_classes")
  if any_running; then
    say "Stopping the playground that is still running."
    stop_all
  fi
  local node
  raft_nodes=''
  for node in $nodes; do
    require_free $((port + node - 1)) NEURO_PORT
    require_free $((raft_port + node - 1)) NEURO_RAFT_PORT
    raft_nodes=${raft_nodes:+$raft_nodes,}127.0.0.1:$((raft_port + node - 1))
  done
  require_free "$origin_port" NEURO_ORIGIN_PORT
  rm -rf "$state"/data-? "$state"/neurod-?.log "$state/work"
  mkdir -p "$state/work"
  # Put the common curl options in a .curlrc, so that the printed commands are exactly the commands that run.
  work=$state/work
  printf 'silent\nshow-error\nmax-time = 60\nnoproxy = "*"\n' >"$work/.curlrc"
  export CURL_HOME=$work
  {
    echo 'nodes:'
    for node in $nodes; do
      printf '  - { id: %d, raft: "127.0.0.1:%d", edge: "127.0.0.1:%d" }\n' \
        "$node" $((raft_port + node - 1)) $((port + node - 1))
    done
  } >"$state/nodes.yaml"
  # Address the origin as localhost for /shop/warm/, so that this shop gets its own prefetch budget,
  # unaffected by the rest of the demo's traffic.
  cat >"$state/origins.yaml" <<YAML
trusted-proxies: [127.0.0.1]
listen: []
sites:
  shop.example: $origin
  "*":
    origin: $origin
    routes:
      - { path: "/shop/warm/**", origin: "http://localhost:$origin_port" }
      - { path: "/shop/cold/**", prefetch: off }
      - { path: /steady, stale-while-revalidate: auto, prefetch: off }
YAML
}

# Creates the JVM's ahead-of-time (AOT) cache in the background at the lowest priority. The cache halves the
# startup time of later runs.
make_aot_cache() {
  [ "${NEURO_AOT:-}" != never ] || return 0
  nohup nice -n 19 "$root/bin/make-aot-cache" >"$state/aot.log" 2>&1 </dev/null &
  disown
}

interrupted() {
  trap - INT TERM EXIT
  say
  say "Interrupted: stopping everything."
  stop_all
  exit 130
}

main() {
  local once=no errors
  case ${1:-} in
    '') ;;
    --once) once=yes ;;
    stop)
      if any_running; then
        stop_all
        say "Stopped the playground."
      else
        say "The playground is not running."
      fi
      return
      ;;
    -h | --help)
      usage
      return
      ;;
    *)
      usage >&2
      exit 2
      ;;
  esac
  prepare
  trap interrupted INT TERM
  trap stop_all EXIT
  say "Starting the demo origin on $origin and three nodes, the first on $edge."
  start_origin
  start_cluster
  demo
  errors=$("$root/.ci/check-logs" "$state"/neurod-?.log) || failed "no errors in the nodes' logs" "$errors"
  say
  if [ "$failures" -eq 0 ]; then
    say "${green}All $steps steps passed.${plain}"
  else
    say "${red}$failures checks failed. See the logs in .playground/neurod-?.log.${plain}"
  fi
  if [ "$once" = no ]; then
    trap - INT TERM EXIT
    keep_visiting
    next_steps
    make_aot_cache
  fi
  [ "$failures" -eq 0 ]
}

main "$@"
