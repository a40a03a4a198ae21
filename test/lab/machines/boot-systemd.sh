#!/bin/bash
# Boots a VM of the shape systemd, and boots it again after each reboot. Runs in the VM's network namespace, with the environment of boot.sh.
set -eu
[[ $(ip netns identify) == pgaf-* ]]

# A reboot ends the first process of a PID namespace with SIGHUP. The pause is the firmware's, during which nothing answers.
while [ $$ != 1 ]; do
  status=0
  unshare --mount --uts --pid --ipc --fork --kill-child bash "$0" || status=$?
  ip link set eth0 down
  [ "$status" = 129 ] || exit "$status"
  sleep 10
done

mount --make-rprivate /
root=$VM_DISK/mounted
mkdir -p "$root" "$VM_DISK"/{system,work}
mount -t overlay -o "lowerdir=$VM_ROOT,upperdir=$VM_DISK/system,workdir=$VM_DISK/work" overlay "$root"
mkdir -p "$root/var/lib/docker"
mount --bind "$VM_DISK/docker" "$root/var/lib/docker"
# All VMs share the layers of the image. Docker unmounts them when it stops, so its unit mounts them before each start.
mkdir -p "$root/opt/image" "$root/etc/systemd/system/docker.service.d"
mount --bind -o ro "$VM_IMAGE" "$root/opt/image"
cat >"$root/etc/systemd/system/docker.service.d/lab.conf" <<'UNIT'
[Service]
ExecStartPre=sh -ec 'cd /opt/image; for layer in overlay2/*/diff; do mountpoint -q /var/lib/docker/$$layer || mount --bind -o ro $$layer /var/lib/docker/$$layer; done'
UNIT

# The kernel is this machine's. The VM may change only the settings of its own network, and has no real device.
mount -t proc proc "$root/proc"
mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
mount --rbind "$root/proc/sys" "$root/proc/sys"
mount -o remount,bind,ro "$root/proc/sys"
[ ! -e /proc/sysrq-trigger ] || mount --bind -o ro "$root/proc/sysrq-trigger" "$root/proc/sysrq-trigger"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
cp -a /dev/{null,zero,full,random,urandom,tty} "$root/dev"
mkdir "$root/dev/pts"
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"

# systemd sees only the VM's own cgroups. With cgroup v1, its memory stays accounted to whoever has started the lab.
arguments=()
[ -e /sys/fs/cgroup/cgroup.procs ] || mount -t tmpfs -o mode=755 tmpfs "$root/sys/fs/cgroup"
for hierarchy in $(findmnt -nrt cgroup,cgroup2 -o TARGET | grep -E '^/sys/fs/cgroup(/|$)' | grep -v '/memory$'); do
  group=$hierarchy$VM_CGROUP
  mkdir -p "$group" "$root$hierarchy"
  for file in cpuset.cpus cpuset.mems; do [ ! -e "$hierarchy/$file" ] || cat "$hierarchy/$file" >"$group/$file"; done
  [ ! -e "$group/cpu.shares" ] || echo 8192 >"$group/cpu.shares"
  echo 0 >"$group/cgroup.procs"
  mount --bind "$group" "$root$hierarchy"
done
if [ ! -e /sys/fs/cgroup/cgroup.procs ]; then
  mount -o remount,bind,ro "$root/sys/fs/cgroup"
  arguments=(SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1 systemd.unified_cgroup_hierarchy=0)
fi

if [ ! -e "$root/home/oncall" ]; then
  cp -r "$VM_ETC/." "$root/etc/"
  cp -r "$VM_DISK/root/.ssh" "$root/etc/skel/"
fi

cd "$root"
pivot_root . mnt
cd /
hash -r
umount -l /mnt
mount --make-rshared /

# The network namespace has outlasted the last boot.
nft flush ruleset
ip link delete docker0 2>/dev/null || true

# The first boot makes it a cloud's Ubuntu server on which somebody has enabled ufw and installed fail2ban.
if [ ! -e /home/oncall ]; then
  chmod 600 /etc/ssh/*_key
  chmod 440 /etc/sudoers.d/*
  cp -rT /etc/skel /home/oncall
  chown -R oncall: /home/oncall
  chmod -R go= /home/oncall
  : >/etc/fstab
  systemctl --root=/ disable ssh.service
  systemctl --root=/ enable ssh.socket
  systemctl --root=/ mask console-getty.service apt-daily.timer apt-daily-upgrade.timer fstrim.timer
  # Keepers that report late look dead to the monitor, so the containers come first, as in boot.sh.
  for directory in /etc/systemd/system/{system,user}.slice.d; do
    mkdir -p "$directory"
    printf '[Slice]\nCPUWeight=12\n' >"$directory/lab.conf"
  done
  ufw allow 22/tcp
  sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf
fi

ip link set eth0 up
exec unshare --cgroup setpriv --bounding-set=-sys_time,-sys_module,-sys_rawio,-syslog,-mac_admin \
  env container=lab /usr/lib/systemd/systemd "${arguments[@]}"
