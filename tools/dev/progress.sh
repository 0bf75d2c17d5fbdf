# shellcheck shell=bash
# These functions turn the lines of Ninja into how far a build is and how long it will take.

# Prints the usual seconds for one object of the broker. Only the proportions have to be right,
# because the estimate follows the speed of the machine as soon as objects are finished.
usual_seconds() {
  case "$1" in
    */cold/api.cc.o | */room_shard_server_*) say 70 ;;
    */cold/commands.cc.o | */data_path.cc.o | broker/front/*/rest.cc.o | broker/net/*) say 50 ;;
    broker/admin/*/batches/* | broker/node/* | broker/config/* | broker/shard/* | proto/*) say 35 ;;
    base/* | storage/CMakeFiles/* | broker/mqtt/* | broker/session/* | broker/access/crypto/*) say 4 ;;
    */batches/*) say 13 ;;
    *) say 1 ;;
  esac
}

# The usual speed counts as much as this many seconds of finished work.
readonly USUAL_SPEED_WEIGHT=60

# show_progress OBJECTS...: reads Ninja's output. Lines that are no steps, such as errors, pass.
show_progress() {
  local object line jobs left total=0 finished=0 start=$SECONDS
  local -A cost=()
  for object in "$@"; do
    cost[$object]="$(usual_seconds "$object")"
    total=$((total + ${cost[$object]}))
  done
  jobs="$(jobs_max)"
  say "  $# parts, $jobs at a time: about $(clock $((total / jobs))) minutes, the first time only"
  while IFS= read -r line; do
    object="${line##* }"
    if [[ ! "$line" =~ ^\[[0-9]+/[0-9]+\]\  ]]; then
      say "$line"
    elif [ -n "$object" ] && [ -n "${cost[$object]:-}" ]; then
      finished=$((finished + ${cost[$object]}))
      left=$(((total - finished) * (SECONDS - start + USUAL_SPEED_WEIGHT / jobs) /
        (finished + USUAL_SPEED_WEIGHT)))
      printf '  %3d %%  %s gone, about %s left  %s\n' $((100 * finished / total)) \
        "$(clock $((SECONDS - start)))" "$(clock "$left")" "${object%%/CMakeFiles/*}"
    fi
  done
}
