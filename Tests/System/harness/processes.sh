# Functions for the system tests in bash, to be sourced. Every wait in them is bounded, and every process that
# was started is ended by its PID.

started=()

# start LOG COMMAND...: runs it in the background with its output in LOG; its PID is in $started_pid.
start() {
    local log=$1
    shift
    # With job control the process has its own group and the default action for SIGINT, which a plain `&` takes away.
    set -m
    "$@" >"$log" 2>&1 &
    started_pid=$!
    set +m
    started+=("$started_pid")
}

# is_running PID
is_running() { kill -0 "$1" 2>/dev/null; }

# wait_until SECONDS COMMAND...: retries the command until it succeeds; fails at the timeout.
wait_until() {
    local deadline=$((SECONDS + $1))
    shift
    until "$@" >/dev/null 2>&1; do
        if ((SECONDS >= deadline)); then return 1; fi
        sleep 0.2
    done
}

has_ended() { ! is_running "$1"; }

# end_with SIGNAL PID SECONDS: sends the signal and waits for the end; returns the process's own exit code.
end_with() {
    kill "-$1" "$2" || return 1
    if ! wait_until "$3" has_ended "$2"; then
        echo "process $2 did not end within $3 s of SIG$1" >&2
        return 1
    fi
    local code=0
    wait "$2" || code=$?
    return "$code"
}

# Ends what is still running of what was started here.
end_started() {
    local pid
    # The PID of a process that has ended may belong to a stranger by now.
    for pid in $(jobs -p); do
        if [[ " ${started[*]} " == *" $pid "* ]]; then kill -KILL "$pid" 2>/dev/null || true; fi
    done
}

# authority DIRECTORY NAME: makes NAME.crt and NAME.key of a CA.
authority() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30 -subj "/CN=$2" \
        -keyout "$1/$2.key" -out "$1/$2.crt" 2>/dev/null
}

# certificate DIRECTORY NAME COMMON-NAME AUTHORITY USAGE SERIAL: the same for a server or a client on this machine.
certificate() {
    openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$3" \
        -keyout "$1/$2.key" -out "$1/$2.csr" 2>/dev/null
    openssl x509 -req -in "$1/$2.csr" -CA "$1/$4.crt" -CAkey "$1/$4.key" -set_serial "$6" -days 30 \
        -extfile <(echo "extendedKeyUsage=$5"; echo "subjectAltName=DNS:localhost,IP:127.0.0.1") \
        -out "$1/$2.crt" 2>/dev/null
}
