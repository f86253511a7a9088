# shellcheck shell=bash
# What the programs of the steps use. Each runs in an empty directory, with a network and processes of its own.

ip link set lo up
base_path=$PATH
export HOLDFAST_TIMEOUT=20s
ports=()

# use PROGRAM SOURCES: `holdfast` and the Python client are of this release from now on.
use() {
    PATH=$(dirname "$1"):$base_path
    export SOURCES=$2 PYTHONPATH=$2/Client/Python
}

# MARK: Checks

fail() { echo "$1" >&2 && return 1; }
is() { [[ $1 == "$2" ]] || fail "found '$1' instead of '$2'"; }
has() { [[ $2 == *"$1"* ]] || fail "'$1' is not in '$2'"; }
lacks() { [[ $2 != *"$1"* ]] || fail "'$1' is in '$2'"; }
fails() { if "$@"; then fail "it has succeeded"; fi; }
is_upgraded() { [[ $(command -v holdfast) != "$OLD" ]]; }

exits_with() {
    local code=0
    "${@:2}" || code=$?
    ((code == $1)) || fail "exit code $code instead of $1"
}

eventually() {
    local end=$((SECONDS + 20))
    until "$@" 2>/dev/null; do
        ((SECONDS < end)) || fail "it has not happened: $*" || return
        sleep 0.05
    done
}

# stays SECONDS COMMAND…: the command succeeds again and again for so long.
stays() {
    local end=$((SECONDS + $1))
    while ((SECONDS <= end)); do
        "${@:2}" || fail "it has not stayed so: ${*:2}" || return
        sleep 0.5
    done
}

# run_until CONDITION COMMAND…: runs the command, which must not end by itself, until the condition holds.
run_until() {
    "${@:2}" &
    local pid=$! end=$((SECONDS + 20))
    until eval "$1" >/dev/null 2>&1; do
        kill -0 "$pid" 2>/dev/null || fail "it has ended: ${*:2}" || return
        ((SECONDS < end)) || fail "it has not happened: $1" || return
        sleep 0.05
    done
    kill "$pid"
    wait "$pid" || true
}

# MARK: Members. Each is known by its client port.

launch() {
    holdfast serve "${@:2}" >"$1.log" 2>&1 &
    echo $! >"$1.pid"
}

await() {
    until grep -qs "ready to serve client requests" "$1.log"; do
        kill -0 "$(cat "$1.pid")" 2>/dev/null || fail "the member has ended: $(cat "$1.log")" || return
        sleep 0.05
    done
}

stop() {
    local port=${1:-2379}
    if [[ -e $port.pid ]]; then
        kill "$(cat "$port.pid")" 2>/dev/null || true
        wait "$(cat "$port.pid")" || true
        rm "$port.pid" "$port.log"
    fi
}

# serve FLAG…: replaces the member at port 2379 by one that has only these flags.
serve() { stop && launch 2379 "$@" && await 2379; }

# define PORT FLAG…: the flags that a member has at each start.
define() {
    ports[$1]=$1
    printf '%s\n' --name "m$1" --data-dir "$PWD/m$1" --bcrypt-cost 4 --listen-client-urls "http://127.0.0.1:$1" \
        --advertise-client-urls "http://127.0.0.1:$1" --listen-peer-urls "http://127.0.0.1:$(($1 + 1))" \
        --initial-advertise-peer-urls "http://127.0.0.1:$(($1 + 1))" "${@:2}" >"$1.flags"
}

# restart FLAG…: starts the members again, this time with further flags.
# shellcheck disable=SC2120
restart() {
    local port flags
    for port in "${ports[@]}"; do
        stop "$port"
        mapfile -t flags <"$port.flags"
        launch "$port" "${flags[@]}" "$@"
    done
    for port in "${ports[@]}"; do await "$port" || return; done
}

# A new cluster needs a moment to raise its feature level.
has_level() { holdfast upgrade status --endpoints "$1" | grep -q "feature level [67]"; }

# member PORT FLAG…: starts a cluster of one member.
member() {
    local flags
    stop "$1"
    define "$@"
    mapfile -t flags <"$1.flags"
    launch "$1" "${flags[@]}"
    await "$1"
    eventually has_level "127.0.0.1:$1"
}

# Replaces the member at port 2379 by a cluster of three.
three_members() {
    local port
    stop && rm -r m2379
    for port in 2379 3379 4379; do
        define $port --initial-cluster m2379=http://127.0.0.1:2380,m3379=http://127.0.0.1:3380,m4379=http://127.0.0.1:4380
    done
    restart
    eventually has_level 127.0.0.1:2379
}

# Replaces the member at port 2379 by one from `setup`, and becomes its operator.
member_from_setup() {
    holdfast setup prod --members a=127.0.0.1 --in-place
    printf '%s\n' --config-file prod/members/a/holdfast.yaml >2379.flags
    restart
    # shellcheck disable=SC1091
    . prod/operator/env
    eventually has_level "$HOLDFAST_ENDPOINTS"
}

start_etcd() {
    etcd --data-dir etcd --listen-client-urls http://127.0.0.1:3379 --advertise-client-urls http://127.0.0.1:3379 \
        --listen-peer-urls http://127.0.0.1:3380 "$@" >etcd.log 2>&1 &
    eventually etcdctl --endpoints 127.0.0.1:3379 put ready yes
}

upgrade() {
    local port
    restart
    for port in "${ports[@]}"; do
        if ((port == 2379)); then
            eventually holdfast upgrade finish
        else
            eventually holdfast upgrade finish --endpoints "127.0.0.1:$port"
        fi
    done
}

# MARK: Clients

there() { holdfast --endpoints 127.0.0.1:3379 "$@"; }
post() { curl -sS --fail-with-body "http://127.0.0.1:2379$1" -d "${@:2}"; }
revision() { holdfast get none -w json | sed 's/.*"revision":\([0-9]*\).*/\1/'; }
value() { holdfast get --print-value-only "$@"; }

# All passwords are `pw`.
enable_authentication() {
    holdfast "$@" user add root:pw
    holdfast "$@" auth enable
    export HOLDFAST_USER=root:pw
}

# add_user NAME PERMISSION…
add_user() {
    local permission
    holdfast user add "$1:pw"
    holdfast role add "$1"
    holdfast user grant-role "$1" "$1"
    # shellcheck disable=SC2086
    for permission in "${@:2}"; do holdfast role grant-permission "$1" $permission; done
}

# hold NAME FLAG…: `$!` holds the lock from now on.
hold() {
    holdfast lock "$@" -- sh -c 'touch held; exec sleep 600' &
    eventually rm held
}

# consume TOPIC CONSUMER FLAG…: consumes until a new message has arrived.
consume() {
    holdfast topic publish "$1" "ann lamp"
    run_until "rm ran" holdfast topic consume "$@" -- touch ran
}

# Runs the Python program on standard input with a client and all names of the package.
python_program() {
    local head='import asyncio, contextlib, contextvars, json, os, signal, socket, subprocess, threading, time
from base64 import b64encode
from concurrent.futures import ThreadPoolExecutor
from urllib.error import HTTPError
from urllib.request import urlopen
from holdfast_client import *
holdfast = Client()

def post(path, **fields):
    text = json.dumps(fields, default=lambda data: b64encode(data).decode())
    try:
        return json.load(urlopen("http://127.0.0.1:2379" + path, text.encode()))
    except HTTPError as error:
        raise OSError(error.read().decode())

def revoke_leases():
    for lease in post("/v3/lease/leases")["leases"]:
        post("/v3/lease/revoke", ID=lease["ID"])
'
    "${PYTHON:-python3}" -c "$head$(cat)"
}

# Builds the Swift program on standard input as `./program`, with the library from the build of `holdfast`. It has a
# `client`, whose `configuration` it can change above a line `---`.
swift_program() {
    local build text maps=() map objects
    build=$(dirname "$(command -v holdfast)")
    text=$(cat)
    if [[ $text != *$'\n---\n'* ]]; then text=$'\n---\n'$text; fi
    cat >main.swift <<END
import Glibc
import Holdfast

var configuration = try HoldfastClient.Configuration(endpoints: ["127.0.0.1:2379"])
${text%%$'\n---\n'*}
try await HoldfastClient.connected(with: configuration) { client in
${text#*$'\n---\n'}
}
END
    for map in "$build"/C[A-Z]*.build/module.modulemap; do maps+=(-Xcc "-fmodule-map-file=$map"); done
    mapfile -t objects < <(grep -v /HoldfastCLI.build/ "$build/holdfast.product/Objects.LinkFileList")
    swiftc -swift-version 6 -module-cache-path "$MODULE_CACHE" -I "$build/Modules" "${maps[@]}" main.swift \
        "${objects[@]}" -o program
}
