#!/bin/sh
# enter_cgroup.sh NAME COMMAND...: runs the command in a new cgroup, which it sees as the root of all
# cgroups. So a kubelet can manage its pods without meeting those of another one.
set -eu

readonly TOP=/sys/fs/cgroup

# Each line has the folder, the type and the options of one hierarchy.
hierarchies() { findmnt --raw --noheadings --types cgroup,cgroup2 --output TARGET,FSTYPE,FS-OPTIONS; }

# With version 1, the new cgroup lies below the present one, whose limits go on to hold.
join_version_1() {
  while IFS=: read -r _ controllers path; do
    controllers="${controllers#name=}"
    parent="$TOP/${controllers:-unified}$path"
    [ -d "$parent" ] || continue
    mkdir "$parent/$1"
    if [ "$controllers" = cpuset ]; then
      for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$parent/$1/$file"; done
    fi
    echo $$ >"$parent/$1/cgroup.procs"
  done </proc/self/cgroup
}

join_version_2() {
  mkdir "$TOP/$1"
  echo $$ >"$TOP/$1/cgroup.procs"
}

# With version 2, only a cgroup without processes can pass its controllers on.
delegate() {
  join_version_2 servers
  sed -E 's/[a-z_]+/+&/g' "$TOP/cgroup.controllers" >"$TOP/cgroup.subtree_control"
}

name="$1"
shift
if [ "$name" != --joined ]; then
  if [ -e "$TOP/cgroup.controllers" ]; then join_version_2 "$name"; else join_version_1 "$name"; fi
  exec unshare --cgroup --mount "$0" --joined "$@"
fi

mounted="$(hierarchies)"
echo "$mounted" | while read -r folder type options; do
  umount "$folder"
  mount -t "$type" -o "$options" "$type" "$folder"
done
[ ! -e "$TOP/cgroup.controllers" ] || delegate
exec "$@"
