#!/bin/sh
# machine_boot.sh SYSTEM FOLDER: becomes the systemd of machine.py, as the first process of new
# namespaces. It mounts the machine's root on FOLDER, in memory, over /etc, /usr and /var of SYSTEM.
set -eu
[ $$ -eq 1 ] || { echo "machine.py starts this script in namespaces" >&2 && exit 2; }
umask 022

mount -t tmpfs -o mode=755 machine "$2"
cd "$2"
mkdir dev etc home host proc root run srv sys usr var
mkdir -m 1777 tmp
for name in etc usr var; do
  mkdir -p ".layers/$name" ".layers/$name.work"
  mount -t overlay overlay "$name" \
    -o "lowerdir=$1/$name,upperdir=$2/.layers/$name,workdir=$2/.layers/$name.work"
done
for name in bin lib lib64 sbin; do
  ln -s "usr/$name" "$name"
done

# The kernel's settings are shared with the host, so they cannot be written.
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 dev dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx

pivot_root . host
cd /
umount --lazy /host
# The credentials of a unit reach it only through shared mounts. These have no peer on the host.
mount --make-rshared /

# Only the journal runs, and no other service, hook or package source of the system.
rm -rf /etc/systemd/system* /usr/local/lib/systemd /usr/lib/systemd/system-generators \
  /var/log/journal /usr/sbin/policy-rc.d /etc/dpkg/dpkg.cfg.d/* /etc/apt/apt.conf.d/* \
  /etc/apt/sources.list /etc/apt/sources.list.d/* /var/lib/man-db/auto-update /etc/hosts
find /usr/lib/systemd/system -mindepth 1 -maxdepth 1 ! -name '*.target' \
  ! -name systemd-journald.service ! -name systemd-journald.socket -exec rm -r {} +
mkdir -p /etc/systemd/system/sysinit.target.wants
ln -s /usr/lib/systemd/system/systemd-journald.service /etc/systemd/system/sysinit.target.wants
printf '[Journal]\nReadKMsg=no\nAudit=\n' >/etc/systemd/journald.conf
echo '127.0.0.1 localhost' >/etc/hosts
systemd-id128 new >/etc/machine-id

echo booting
exec env container=godwit-test \
  setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-sys_rawio,-audit_control,-syslog \
  /usr/lib/systemd/systemd --unit=multi-user.target
