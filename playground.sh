#!/usr/bin/env bash
# Builds NeuroCache, starts a demo site behind a cluster of three nodes, and shows what the cluster can do.
# This script must also work with the bash 3.2 and the BSD tools of macOS.
set -euo pipefail

usage() {
  cat <<'TXT'
usage: ./playground.sh [--once]     run the demo and keep the cluster running (--once stops it afterward)
       ./playground.sh stop         stop the cluster and the demo site, and delete their data

While the cluster is running:
       ./playground.sh kill NAME    kill node1, node2, node3 or origin without warning
       ./playground.sh start NAME   start it again; you can name several
       ./playground.sh http3 URL    send a request over HTTP/3, which many builds of curl cannot do
       ./playground.sh read NAME    open each post in the blog's section "warm" or "cold", and count the waits

environment: NEURO_PORT (8080), NEURO_RAFT_PORT (7000), NEURO_ORIGIN_PORT (9000)
                                    the first ports to try; if a port is taken, the playground picks another
             NEURO_MIRROR=URL       where to download the JDK and Node.js if they are missing
             NEURO_DOWNLOAD=never   do not download them
             NO_COLOR               disables colors
exit status: 0 all checks passed, 1 a check failed, 2 invalid usage
TXT
}

CDPATH='' cd -P -- "$(dirname "${BASH_SOURCE[0]}")"
# Without a UTF-8 locale, the JVM cannot open a path that has non-ASCII characters.
[ "$(locale charmap 2>/dev/null)" = UTF-8 ] || export LC_ALL=C.UTF-8
state=.playground
nodes=(node1 node2 node3)
processes=(traffic downloads "${nodes[@]}" origin)
start_deadline_seconds=180
stop_deadline_seconds=20
# The number of posts in each section of the blog. One node's share of the allowance can refresh all of them.
posts=20
# The optimizing compiler would use more CPU time than it can save in such a short demo.
quick_jit=-XX:TieredStopAtLevel=1

bold='' dim='' green='' red='' plain=''
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ]; then
  bold=$'\e[1m' dim=$'\e[2m' green=$'\e[32m' red=$'\e[31m' plain=$'\e[0m'
fi

say() { printf '%s\n' "$*"; }
die() {
  printf 'playground: %s\n' "$*" >&2
  exit 1
}

# within SECONDS COMMAND...: repeats a command until it succeeds. Fails if the time runs out first.
within() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.2
  done
}

# ---- the story

miss_and_hit() {
  step "The first request for a page goes to the origin. By the third, the node has its own copy."
  run "curl -i $edge/news"
  expect "a miss" '^cache-status:.*fwd='
  run "curl $edge/news"
  run "curl -i $edge/news"
  expect "a hit" '^cache-status:.*; hit'
}

http3() {
  step "The same port also speaks TLS, HTTP/2 and HTTP/3."
  run "./playground.sh http3 https://127.0.0.1:$port/language"
  expect "the page arrived over HTTP/3" '^HTTP/3 200'
}

one_fetch() {
  step "Three nodes need the same public page, but only one of them asks the origin."
  run "curl -H 'Host: shop.example' $all_edges'/slow?ms=200'"
  expect "all three nodes served the page" '^this took' 3
  run "curl '$origin/stats?of=/slow?ms=200'"
  expect "the origin received one request" '"requests":1[,}]'
}

purge() {
  step "The origin publishes a new edition, and one purge removes the old edition from every node."
  run "curl $all_edges/news"
  run "curl $origin/publish"
  run "curl -i -d '{\"tags\":[\"news\"]}' $edge/purge"
  if [[ $output == 'HTTP/1.1 202'* ]]; then
    note "Status 202 means that a node has not confirmed the purge yet, which can happen on a busy machine."
    local status
    status=$edge$(sed -n 's/^[Ll]ocation: //p' <<<"$output")
    within "$start_deadline_seconds" responds "$status" '"pending":\[]' || true
    run "curl -i '$status'"
  fi
  expect "every node has confirmed the purge" '^HTTP/1.1 200'
  run "curl $all_edges/news"
  expect "every node serves the new edition" '^edition 2' 3
}

delta() {
  local site=https://127.0.0.1:$port script hash whole request
  local browser="curl --cacert $state/data-1/tls/ca.pem -o /dev/null -w '%{size_download} bytes'"
  step "After a deployment, a returning browser downloads only what has changed in a script."
  # The page names the script and its SHA-256 hash, each in quotes.
  IFS='"' read -r _ script _ hash _ <<<"$(curl "$origin/application.html")"
  # A node stores a peer's file on the second request.
  eval "$browser $site$script" >/dev/null || failed "the first release did not load"
  run "$browser -H 'Accept-Encoding: br, gzip' $site$script"
  whole=${output% bytes}
  run "curl $origin/deploy"
  IFS='"' read -r _ script _ <<<"$(curl "$origin/application.html")"
  note "Like Chrome and Edge, the next request names the old script by its hash."
  request="$browser -D - -H 'Accept-Encoding: br, gzip, dcb' -H 'Sec-Fetch-Site: same-origin'"
  request="$request -H 'Available-Dictionary: :${hash#sha256-}:' $site$script"
  # A busy node sends the whole file if the delta is not ready in time.
  within "$stop_deadline_seconds" prints "$request" ': dcb' || true
  run "$request"
  expect "the new script arrived as a delta" '^content-encoding: dcb$'
  if [[ $whole =~ ^[0-9]+$ && $output =~ ([0-9]+)\ bytes$ ]] && [ $((BASH_REMATCH[1] * 10)) -lt "$whole" ]; then
    note "${green}ok:$plain it took ${BASH_REMATCH[1]} bytes, where the first release took $whole"
  else
    failed "the download was not below a tenth of the compressed script"
  fi
}

outage() {
  step "The origin goes down, but visitors still get the cached pages, even those that have expired."
  run "./playground.sh kill origin"
  run "curl -i $edge/short"
  expect "the page was served" '^HTTP/1.1 200'
  expect "it is the expired copy" '^cache-status:.*fwd=stale'
}

failover() {
  local leader
  step "The cluster is also a key-value store, and its data survives the loss of the leader."
  run "$neuroctl put greeting hello --timeout 1m"
  leader=node$(curl "$edge/metrics.json" | sed -n 's/.*"leader":\([0-9]*\).*/\1/p')
  run "./playground.sh kill $leader"
  run "$neuroctl get greeting --timeout 1m"
  expect "a new leader returned the value" '^hello$'

  step "The origin and the old leader come back, and the node still has its cache."
  run "./playground.sh start origin $leader"
  # The demo origin has forgotten its second edition.
  curl -o /dev/null "$origin/publish"
  run "curl -i $(url_of "$leader")/news"
  expect "a hit" '^cache-status:.*; hit'
}

prediction() {
  step "After an edit, the nodes refresh a blog's quiet pages before the next reader arrives."
  note "The demo site imitates a Ghost blog with two sections of $posts posts, and /cold/ has \"prefetch: off\"."
  note "Simulated readers open every post and leave. Then an editor publishes something, which expires all pages."
  # The nodes keep reporting a failure for ten seconds after it has ended, and the first round uses that time. The
  # second is needed because a post may belong to the node that has just come back.
  browse_blog 1
  within "$stop_deadline_seconds" all_nodes_see_each_other || true
  browse_blog 2
  run "curl -X POST -H 'Host: blog.example' $edge/ghost/api/admin/posts/"
  expect "the blog has changed" 'revision 2$'
  # On a busy machine, a node may have missed the readers of some posts.
  within "$stop_deadline_seconds" has_refreshed "$posts" || within "$start_deadline_seconds" has_refreshed 1 || true
  note "While nobody was reading, the nodes refreshed $(total prefetches) posts. Now a reader returns."
  run "./playground.sh read cold"
  local cold=$output
  run "./playground.sh read warm"
  if [ "${output%% *}" -lt "${cold%% *}" ]; then
    note "${green}ok:$plain the refreshes spared the reader $((${cold%% *} - ${output%% *})) waits"
  else
    failed "the refreshes spared the reader no wait"
  fi
  output=$cold$'\n'$output
  expect "every post showed the edit" " $posts showed revision 2" 2
  note "Such refreshes take at most one hour of an origin's time a day."
  if ! responds "$edge/metrics.json" '"model":"shipped"'; then
    note "GPT-2 is not running, so a simple rule chose the order of the refreshes. See $state/node1.log."
  elif [ "$(total forecasts)" -gt 0 ]; then
    note "${green}ok:$plain GPT-2, which ranks the pages, ran on ONNX Runtime"
  else
    failed "GPT-2 has made no forecast"
  fi
}

story() {
  # Cache a page that has to expire before the outage. A node stores a peer's page on the second request.
  curl "$edge/short" "$edge/short" >/dev/null
  sleep 2 &
  local expiry=$!
  miss_and_hit
  http3
  one_fetch
  purge
  delta
  wait "$expiry"
  outage
  failover
  prediction
  # The comparison is over, so the blog no longer needs its exception. A site's advice covers only the visits since
  # its settings last changed, which leaves out the waits that the comparison caused on purpose.
  if configure_sites 1 '[]'; then note "From now on, the nodes keep /cold/ warm too."; fi
  $neuroctl ui --timeout 1m >"$state/link" &
  link_request=$!
  say
  say "${bold}The cluster has recovered from both failures.$plain"
  run "$neuroctl status --check --timeout 1m"
}

next_steps() {
  spawn traffic visit_forever
  spawn downloads download_forever
  # The node can explain only a page that someone has requested.
  curl -o /dev/null "$edge/private"
  say
  say "${bold}The cluster is still running.$plain"
  say "   All its traffic is synthetic: scripts browse shop.example and blog.example, and download from files.example."
  if [ -f web/dist/index.html ]; then
    wait "$link_request" || die "cannot get a link to the dashboard"
    say "   Dashboard: $(cat "$state/link")"
    say "   The link works once. To get another, run: $neuroctl ui"
    say "   Its Prediction page shows the warm pages. Once the caches are full, it also compares the PPO agent with LRU."
    say "   The downloads are designed to be hard on LRU. For results on real traffic, see docs/internals/models.md."
  else
    say "   There is no dashboard, because Node.js was not available for the build."
  fi
  cat <<TXT

Here are three things to try:
   1. Open $edge/ in a browser and reload it, to see which files come from the cache.
   2. Ask why a page is not cached: $neuroctl explain $edge/private
   3. Crash a node with ./playground.sh kill node2 and watch the dashboard. Revive it with ./playground.sh start node2

When you are done, run: ./playground.sh stop
TXT
}

# ---- printing and checking

steps=0
failures=0

step() {
  steps=$((steps + 1))
  printf '\n%s%d. %s%s\n' "$bold" "$steps" "$1" "$plain"
}

note() { say "   $1"; }

# Prints $output, leaving out the response headers that do not matter to the story.
print_output() {
  awk '/^HTTP\// { in_head = 1 }
       !NF { in_head = 0; next }
       !in_head || tolower($0) ~ /^(http\/|cache-status:|content-encoding:)/ { print "     " $0 }' <<<"$output"
}

# Prints a command line, runs exactly that line, and leaves its output in $output.
run() {
  local status=0
  note "$dim\$$plain $1"
  output=$(eval "$1" 2>&1 | tr -d '\r') || status=$?
  print_output
  [ "$status" -eq 0 ] || failed "the command exited with status $status"
}

failed() {
  failures=$((failures + 1))
  note "${red}FAILED:$plain $1"
}

# expect DESCRIPTION REGEX [COUNT]: checks that one line of $output matches, or COUNT lines if it is given.
expect() {
  if [ "$(grep -ciE -- "$2" <<<"$output")" -eq "${3:-1}" ]; then note "${green}ok:$plain $1"; else failed "$1"; fi
}

# ---- processes

# Prints when a process started, or nothing if it has ended. Minimal Linux systems lack ps, and macOS lacks /proc.
start_time() {
  if [ -d /proc/self ]; then
    awk '{ sub(/.*\) /, "") } $1 != "Z" { print $20 }' "/proc/$1/stat"
  else
    LC_ALL=C TZ=UTC ps -o stat= -o lstart= -p "$1" | awk '!/^ *Z/ { print $3 $4 $5 }'
  fi 2>/dev/null || true
}

# remember NAME ID: records a process along with its start time, so that the playground never kills an unrelated
# process that has been given the same ID.
remember() { say "$2 $(start_time "$2")" >"$state/$1.pid"; }

# spawn NAME COMMAND...: starts a process that outlives this script.
spawn() {
  (
    trap '' HUP
    if [ "$(type -t "$2")" = function ]; then "${@:2}"; else exec "${@:2}"; fi
  ) >>"$state/$1.log" 2>&1 </dev/null &
  disown
  remember "$1" $!
}

# Prints the ID of the named process, or fails if it is not running.
pid_of() {
  local pid started
  [ -f "$state/$1.pid" ] && read -r pid started <"$state/$1.pid" \
    && [ -n "$started" ] && [ "$(start_time "$pid")" = "$started" ] && say "$pid"
}

has_ended() { ! pid_of "$1" >/dev/null; }

# send SIGNAL NAME: signals the named process, unless it has already ended.
send() {
  local pid
  if pid=$(pid_of "$2"); then kill "-$1" "$pid" 2>/dev/null || true; fi
}

stop_all() {
  local name
  for name in "${processes[@]}"; do
    send TERM "$name"
    within "$stop_deadline_seconds" has_ended "$name" || send KILL "$name"
  done
  rm -rf "$state/ports" "$state"/data-?
}

# demo_program CLASS ARGUMENT...: replaces the shell with one of the programs in neurod/demo.
demo_program() {
  exec "$(bin/find-jdk)/bin/java" "$quick_jit" -XX:+UseSerialGC -Xmx64m --enable-native-access=ALL-UNNAMED \
    -Dio.netty.jfr.enabled=false -Dlogback.configurationFile=demo/logback.xml \
    -cp 'target/neurocache/lib/*:target/neurocache/demo/*' "io.neurocache.neurod.demo.$1" "${@:2}"
}

launch() {
  if [ "$1" = origin ]; then
    spawn origin demo_program DemoOrigin --port "$origin_port"
  else
    spawn "$1" env NEURO_JAVA_OPTS="$quick_jit ${NEURO_JAVA_OPTS:-}" bin/neurod --id "${1#node}" \
      --config "$state/nodes.yaml" --data-dir "$state/data-${1#node}" --slab-size 8m
  fi
}

url_of() { say "http://127.0.0.1:$((port + ${1#node} - 1))"; }

# as_admin ARGUMENT...: runs curl with the first node's token, which stays out of the process list.
as_admin() { say "Authorization: Bearer $(cat "$state/data-1/token")" | curl -f -o /dev/null -H @- "$@"; }

# responds URL REGEX: succeeds if the response matches the regular expression.
responds() { [[ $(curl -f "$1" 2>/dev/null) =~ $2 ]]; }

# prints COMMAND_LINE TEXT: succeeds if the command's output contains the text.
prints() { [[ $(eval "$1" 2>/dev/null) == *"$2"* ]]; }

all_nodes_see_each_other() {
  local node
  for node in "${nodes[@]}"; do
    if responds "$(url_of "$node")/metrics.json" node-down; then return 1; fi
  done
}

# total METRIC: prints the sum of a prediction metric over all nodes.
total() {
  curl "$all_edges/metrics.json" | grep -o "\"$1\":[0-9]*" | awk -F: '{ sum += $2 } END { print sum + 0 }' || true
}

has_refreshed() { [ "$(total prefetches)" -ge "$1" ]; }

give_up_on() {
  tail -n 20 "$state/$1.log" >&2
  die "$1 did not start. The lines above are the end of $state/$1.log."
}

# A node is ready once it is in contact with the leader, because it needs a lease to serve cache hits.
is_ready() {
  if has_ended "$1"; then give_up_on "$1"; fi
  if [ "$1" = origin ]; then responds "$origin/" html; else responds "$(url_of "$1")/health" '"raft":"ok"'; fi
}

# start NAME...: launches all processes before waiting for any, because a single node cannot elect a leader.
start() {
  local name
  for name; do if has_ended "$name"; then launch "$name"; fi; done
  for name; do within "$start_deadline_seconds" is_ready "$name" || give_up_on "$name"; done
}

# as_visitor NUMBER HOST ARGUMENT...: runs curl as the browser of a simulated visitor, who has their own address.
as_visitor() {
  local agents=(Firefox/140.0 Chrome/140.0 Safari/605.1)
  curl -H "X-Forwarded-For: 198.51.100.$1" -A "Mozilla/5.0 ${agents[$1 % 3]}" -H 'Accept: text/html' \
    -H "Host: $2" "${@:3}"
}

# browse_blog ROUND: lets a new reader on each node open every post. A node refreshes a page only after two clients
# have requested it.
browse_blog() {
  local node
  for node in "${nodes[@]}"; do
    as_visitor "$1${node#node}" blog.example "$(url_of "$node")/{warm,cold}/[1-$posts]/" >/dev/null \
      || failed "$node did not serve the blog"
  done
}

# read_section SECTION: opens each post of a section once. A reader has not waited for the origin if the post came
# from the cache of the first node or of a peer.
read_section() {
  as_visitor 250 blog.example -i "$edge/$1/[1-$posts]/" | awk -v posts="$posts" '
    tolower($0) ~ /^cache-status:.*(; hit|detail=peer-)/ { cached++ }
    match($0, /revision [0-9]+/) { shown[substr($0, RSTART, RLENGTH)]++ }
    END {
      printf "%d of %d posts had to wait for the origin", posts - cached, posts
      for (revision in shown) printf ", and %d showed %s", shown[revision], revision
      print "."
    }'
}

# Generates traffic for the dashboard. Each visitor loads two product pages with their files, and then the news, a
# private page or a broken link. Errors are ignored, because the user may kill processes to see what happens.
visit_forever() {
  local node visitor more=(private missing news news news)
  # Fill the cache first. A node stores a peer's page on the second request.
  for _ in 1 2; do curl -H 'Host: shop.example' "$edge/shop/[1-10]" >/dev/null || true; done
  while [ -f "$state/ports" ]; do
    for node in "${nodes[@]}"; do
      visitor=$((RANDOM % 250 + 1))
      # The pages come from the first node, because the downloads push them out of the other caches.
      as_visitor "$visitor" shop.example "$edge/shop/{1,$((RANDOM % (1 + RANDOM % 10) + 1))}" \
        "$(url_of "$node")/{style.css,app.js,logo.svg,picture.png,sales,short,${more[RANDOM % 5]}}" || true
      as_visitor $((RANDOM % 250 + 1)) blog.example "$(url_of "$node")/warm/$((RANDOM % posts + 1))/" || true
    done
    sleep 1.5
  done >/dev/null 2>&1
}

# Requests more files than the caches can hold, so that the nodes have to evict some. Half of the requests are
# for popular files, and the rest are for files that nobody requests again. The popular files fit into the three
# caches together, but only if the others do not push them out, as they do under LRU.
download_forever() {
  local node ids slow_after=$((SECONDS + 90))
  while [ -f "$state/ports" ]; do
    # The first node gets only the files that it owns, which leaves it room for the pages that the user opens.
    for node in node2 node3; do
      ids=0
      for _ in {1..11}; do
        ids=$ids,$((RANDOM % 220)),$((RANDOM * 30000 + RANDOM))
      done
      curl -H 'Host: files.example' -H "X-Forwarded-For: 203.0.113.$((RANDOM % 250 + 1))" \
        -A 'Mozilla/5.0 Firefox/140.0' "$(url_of "$node")/archive.zip?id={$ids}" || true
    done
    # Once the caches are full, leave more CPU time for the user's other work.
    sleep $((SECONDS < slow_after ? 1 : 4))
  done >/dev/null 2>&1
}

# ---- setup

picked=' '

# HTTP/3 needs the UDP port too, which can be checked only on Linux.
is_taken() {
  [[ $picked == *" $1 "* ]] || (exec 3<>"/dev/tcp/127.0.0.1/$1") || (exec 3<>"/dev/tcp/::1/$1") \
    || grep -qE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$1") " /proc/net/udp /proc/net/udp6
} 2>/dev/null

# pick_ports VARIABLE FIRST: sets the variable to the first of three consecutive free ports.
pick_ports() {
  local first
  [[ $2 =~ ^[1-9][0-9]{3,4}$ && $2 -ge 1024 && $2 -le 64000 ]] || die "a port must be between 1024 and 64000, not $2"
  for ((first = $2; first < $2 + 1000; first += 10)); do
    if is_taken "$first" || is_taken $((first + 1)) || is_taken $((first + 2)); then continue; fi
    [ "$first" -eq "$2" ] || say "Ports $2-$(($2 + 2)) are not all free; using $first-$((first + 2)) instead."
    picked="$picked$first $((first + 1)) $((first + 2)) "
    printf -v "$1" %d "$first"
    return
  done
  die "there are no free ports near $2; see ./playground.sh --help for how to choose others"
}

write_configuration() {
  local id
  pick_ports port "${NEURO_PORT:-8080}"
  pick_ports raft_port "${NEURO_RAFT_PORT:-7000}"
  pick_ports origin_port "${NEURO_ORIGIN_PORT:-9000}"
  rm -f "$state"/*.log
  say "$port $raft_port $origin_port" >"$state/ports"
  printf 'silent\nshow-error\nmax-time = 60\nnoproxy = "*"\n' >"$state/.curlrc"
  {
    say 'nodes:'
    for id in 1 2 3; do
      say "  - { id: $id, raft: '127.0.0.1:$((raft_port + id - 1))', edge: '127.0.0.1:$((port + id - 1))' }"
    done
  } >"$state/nodes.yaml"
}

# configure_sites VERSION BLOG_ROUTES: replaces that version of the cluster's shared configuration, in which the
# dashboard can change the sites.
configure_sites() {
  # Addressing the origin as localhost makes the blog a separate origin. Its refreshes would otherwise give way to the
  # misses of the other sites.
  cat >"$state/origins.yaml" <<YAML
trusted-proxies: [127.0.0.1]
listen: []
sites:
  shop.example:
    origin: http://127.0.0.1:$origin_port
    routes:
      - { path: /short, stale-while-revalidate: 1h }
      - { path: "/shop/**", stale-while-revalidate: 1h }
  blog.example:
    origin: http://localhost:$origin_port
    preset: ghost
    routes: $2
  files.example: http://127.0.0.1:$origin_port
  "*":
    origin: http://127.0.0.1:$origin_port
    routes:
      - { path: /short, prefetch: off }
YAML
  # This request does the same as "neuroctl config apply", without the time that it takes to start a JVM.
  as_admin -H "If-Match: \"$1\"" -T "$state/origins.yaml" "$edge/admin/config"
}

read_configuration() {
  local variable
  [ -f "$state/ports" ] || die "the playground is not running; start it with ./playground.sh"
  read -r port raft_port origin_port <"$state/ports"
  edge=$(url_of node1)
  all_edges="http://127.0.0.1:{$port,$((port + 1)),$((port + 2))}"
  origin=http://127.0.0.1:$origin_port
  # Naming the nodes keeps neuroctl away from any other cluster that the user runs or is logged in to. Two are
  # enough to find the leader while one node is down.
  neuroctl="bin/neuroctl --endpoints 127.0.0.1:$raft_port,127.0.0.1:$((raft_port + 1))"
  export CURL_HOME=$state
  # Settings that are meant for the user's own nodes must not reach the playground's.
  for variable in ${!NEURO_*}; do
    case $variable in NEURO_JAVA_OPTS | NEURO_AOT) ;; *) unset "$variable" ;; esac
  done
}

play() {
  local errors
  command -v curl >/dev/null || die "curl is required; install it and try again"
  has_ended demo || die "the demo is already running in another terminal"
  [ -d "$state" ] || mkdir -m 700 "$state"
  remember demo $$
  stop_all
  # Creating the JVM's ahead-of-time cache would take longer than the whole demo.
  NEURO_AOT=never bin/build
  write_configuration
  read_configuration
  trap stop_all EXIT
  trap 'exit 130' INT TERM
  say "Starting a demo site (the origin) on $origin, and three nodes in front of it."
  start origin "${nodes[@]}"
  configure_sites 0 '[{ path: "/cold/**", prefetch: off }]' || die "cannot configure the sites; see $state/node1.log"
  story
  errors=$(.ci/check-logs "$state"/node?.log) || failed "the nodes have logged errors: $errors"
  [ "$failures" -eq 0 ] || die "$failures of the checks failed. The logs are in $state."
  printf '\n%sAll %d steps passed.%s\n' "$green" "$steps" "$plain"
}

case "$*" in
  '')
    play
    next_steps
    trap - EXIT
    ;;
  --once)
    play
    wait
    ;;
  stop)
    has_ended demo || die "the demo is still running; press Ctrl-C in its terminal"
    stop_all
    say "The playground is stopped."
    ;;
  'kill origin' | 'kill node'[123])
    read_configuration
    send KILL "$2"
    within "$stop_deadline_seconds" has_ended "$2"
    ;;
  'start '*)
    read_configuration
    [[ $* =~ ^start( (origin|node[123]))+$ ]] || die "the names are node1, node2, node3 and origin"
    start "${@:2}"
    ;;
  'http3 '*)
    read_configuration
    demo_program Http3Get "${@:2}"
    ;;
  'read warm' | 'read cold')
    read_configuration
    read_section "$2"
    ;;
  -h | --help) usage ;;
  *)
    usage >&2
    exit 2
    ;;
esac
