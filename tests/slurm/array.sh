#!/usr/bin/env bash
# Tests contrib/slurm/replicarium-slurm in the cluster that cluster.sh starts. The argument is the program's path.
set -euo pipefail

script=$(dirname "$0")/../../contrib/slurm/replicarium-slurm
export PROGRAM=$1 REPLICARIUM=$PWD/recorder

# The program, with a record of the shards that start. The shard named in the file `hold` waits while that file exists.
cat >recorder <<'END'
#!/usr/bin/env bash
if [[ -n ${SLURM_ARRAY_TASK_ID-} ]]; then
  echo "$SLURM_ARRAY_TASK_ID" >>started
  if [[ $SLURM_ARRAY_TASK_ID == "$(cat hold 2>/dev/null)" && ! -e held ]]; then
    echo "${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID" >held
    while [[ -e hold ]]; do sleep 0.1; done
  fi
fi
exec "$PROGRAM" "$@"
END
chmod +x recorder

# Starts the script in the background, since a test may interfere with it.
start() {
  : >started
  "$script" "$@" >out 2>err &
  running=$!
}

finish() {
  code=0
  wait "$running" || code=$?
}

hold() {
  rm -f held
  echo "$1" >hold
}

expect() {
  [[ $2 == "$3" ]] && return
  printf 'not ok: expected %s to be\n%s\nbut found\n%s\n' "$1" "$3" "$2"
  cat err
  exit 1
}

expect_started() { expect "the started shards" "$(sort -n started | xargs)" "$1"; }

expect_error() {
  expect "the exit code and output" "$code $(cat out)" "2 "
  expect "the error" "$(grep -o -F -m 1 -- "$1" err)" "$1"
}

expect_report_of() {
  local alone=0
  "$PROGRAM" "$@" >alone || alone=$?
  expect "the report" "$(cat out)" "$(cat alone)"
  expect "the exit code" "$code" "$alone"
}

# Takes a folder and a command.
test_killed_task() {
  hold 3
  start --time=10 "$1" 6 "${@:2}"
  wait_until test -s held
  scancel --signal=KILL "$(cat held)"
  finish
  rm hold
  expect_started "1 2 3 3 4 5 6"
  expect "the submissions" "$(grep -o 'submitted shards [^ ]*' err | cut -d ' ' -f 3 | xargs)" "1-6 3"
  expect_report_of "${@:2}"
  echo "ok $2: only a killed task is resubmitted, and the report is that of one process"
}

folder='100% of parts'
sweep=(sweep stormy-weather --set 'protocol.acks = none' --seeds 60)
# A user's defaults for squeue must not hide the tasks.
SQUEUE_STATES=suspended SQUEUE_ACCOUNT=other test_killed_task "$folder" "${sweep[@]}"
expect "the exit code with failing seeds" "$code" 1

rm "$folder"/{1,5}.part
truncate --size=200 "$folder/4.part"
start --max-running=1 "$folder" 6 "${sweep[@]}" --json
finish
expect_started "1 4 5"
expect_report_of "${sweep[@]}" --json
echo "ok a second run submits only missing and damaged parts"

start "$folder" 6 "${sweep[@]}" --first-seed 2
finish
expect_error "has parts of another command"
expect_started ""
echo "ok the folder of another command is refused"

test_killed_task searched search raft-election --set 'protocol.compare_last_term = false' --goal invariant
expect "the exit code with a find" "$code" 1

"$PROGRAM" scenarios three-copies >mine.toml
hold 2
start resumed 2 sweep mine.toml --seeds 4
wait_until test -s held
wait_until test -s resumed/1.part
kill "$running"
finish
start resumed 2 sweep mine.toml --seeds 4
sleep 2
rm hold
finish
expect_started ""
expect_report_of sweep mine.toml --seeds 4
echo "ok a restarted script waits for the tasks that are still running"

echo '# Edited.' >>mine.toml
start resumed 2 sweep mine.toml --seeds 4
finish
expect_error "or scenario file"
echo "ok the parts of an edited scenario are not reused"

start mistyped 2 sweep stormy-wether --seeds 4
finish
expect_error "did you mean stormy-weather?"
expect_started "1 2"
echo "ok a mistake in the command is shown and not retried"

# The option needs Slurm's database, so these programs note it and leave it out.
mkdir noting
for tool in sbatch squeue; do
  cat >noting/$tool <<END
#!/usr/bin/env bash
arguments=()
for word; do if [[ \$word != --clusters=test ]]; then arguments+=("\$word"); fi; done
((\${#arguments[@]} < \$#)) || echo $tool >>'$PWD/local'
[[ $tool == sbatch ]] || echo 'CLUSTER: test'
exec $(command -v $tool) "\${arguments[@]}"
END
  chmod +x noting/$tool
done
: >local
PATH=$PWD/noting:$PATH start --clusters=test remote 2 sweep three-copies --seeds 4
finish
expect "the calls without --clusters" "$(cat local)" ""
expect_started "1 2"
expect_report_of sweep three-copies --seeds 4
echo "ok the tasks are looked for on the clusters that they were sent to"

hold 1
start --attempts=1 mistyped 2 sweep three-copies --seeds 4
wait_until test -s held
scancel "$(cat held)"
finish
expect_error "attempt 1 left no part for shards 1"
expect_started "1 2"
echo "ok the script gives up after its last attempt"
