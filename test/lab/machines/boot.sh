#!/bin/bash
# The first process of a virtual machine. Runs in namespaces of its own (mount, uts, pid, ipc; the network one is entered before).
# From the environment: VM_NAME, VM_DISK (folder), VM_ETC (files that go over a copy of /etc), VM_REPOSITORY, VM_IMAGE (seed of
# /var/lib/docker, or nothing), VM_MIRROR (folder for mirror.sh, or nothing), VM_STORAGE_DRIVER, VM_CGROUP, VM_ROOT (another root file system than this machine's, or nothing), VM_NODE (this machine's Node, for that root).
set -eu
mount --make-rprivate /

if [ -n "$VM_ROOT" ]; then
  mount --bind "$VM_ROOT" "$VM_ROOT"
  for path in /proc /sys /dev "$VM_REPOSITORY" "$VM_DISK" "$VM_ETC" "$VM_IMAGE" "$VM_MIRROR"; do
    [ -n "$path" ] || continue
    mkdir -p "$VM_ROOT$path"
    mount --rbind "$path" "$VM_ROOT$path"
  done
  mkdir -p "$VM_ROOT${VM_NODE%/*}" "$VM_ROOT/mnt/before"
  [ -e "$VM_ROOT$VM_NODE" ] || touch "$VM_ROOT$VM_NODE"
  mount --bind -o ro "$VM_NODE" "$VM_ROOT$VM_NODE"
  cd "$VM_ROOT"
  pivot_root . mnt/before
  cd /
  hash -r
  umount -l /mnt/before
fi

# The layers of the image are the same files for every machine: its disk holds only what differs.
for layer in "$VM_IMAGE"/overlay2/*/diff; do
  [ -d "$layer" ] || continue
  target="$VM_DISK/docker/${layer#"$VM_IMAGE"/}"
  mount --bind "$layer" "$target"
  mount -o remount,bind,ro "$target"
done

mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/machine/repository /run/machine/disk /run/sshd /run/lock
mount --bind "$VM_REPOSITORY" /run/machine/repository
mount --rbind "$VM_DISK" /run/machine/disk
if [ -n "$VM_MIRROR" ]; then
  mkdir /run/machine/mirror
  mount --bind "$VM_MIRROR" /run/machine/mirror
  bash /run/machine/repository/test/lab/machines/mirror.sh /run/machine/mirror
fi

cp -a /etc /run/machine/etc
rm -rf /run/machine/etc/docker /run/machine/etc/ssh/ssh_host_* /run/machine/etc/ssh/sshd_config.d /run/machine/etc/resolv.conf
cp -r "$VM_ETC/." /run/machine/etc/
chmod 640 /run/machine/etc/shadow /run/machine/etc/gshadow
chmod 600 /run/machine/etc/ssh/*_key
chmod 440 /run/machine/etc/sudoers.d/*
mount --bind /run/machine/etc /etc

# With a file system of its own, the machine loses unsynced data at a power cut. The folders are then only its initial content.
disk=/run/machine/disk
if [ -e "$disk/system.img" ]; then
  mkdir /run/machine/system
  mount -o loop,nobarrier "$disk/system.img" /run/machine/system
  [ -e /run/machine/system/docker ] || cp -a "$disk"/{home,root,opt,docker} /run/machine/system
  disk=/run/machine/system
  sync -f "$disk"
fi

mount -t tmpfs -o mode=1777 tmpfs /tmp
mount --bind "$disk/home" /home
mount -t tmpfs -o mode=755 tmpfs /var/log
touch /var/log/lastlog /var/log/wtmp /var/log/btmp
mount --bind "$disk/root" /root
mount --bind "$disk/opt" /opt
mkdir -p /var/lib/docker
mount --rbind "$disk/docker" /var/lib/docker
# A disk of their own for the volumes, which a test can fill.
[ ! -e /run/machine/disk/volumes.img ] || mount -o loop,nobarrier /run/machine/disk/volumes.img /var/lib/docker/volumes

# The project stays visible at its own path, so that the console can run on the machine too.
if [ ! -e "$VM_REPOSITORY/package.json" ]; then
  mkdir -p "$VM_REPOSITORY"
  mount --bind /run/machine/repository "$VM_REPOSITORY"
fi

for user in oncall nodocker operator ops; do
  mkdir -p "/home/$user/.ssh"
  # The watchers add a key of their own, which has to outlast a power cut.
  grep -qsxFf /root/.ssh/authorized_keys "/home/$user/.ssh/authorized_keys" || cp /root/.ssh/authorized_keys "/home/$user/.ssh/"
  # Not the files of a bootstrap: some belong to the user of the image.
  chown -R "$user" "/home/$user"/.[!.]*
  chown "$user" "/home/$user"
  chmod -R go= "/home/$user/.ssh"
  chmod go= "/home/$user"
done
# What people have in such files, whichever their shell is: it greets every command that comes by ssh, too.
mkdir -p /home/ops/.config/fish
for file in .bashrc .tcshrc .config/fish/config.fish; do
  echo 'echo "*** Welcome to the databases of the orders. Every login is recorded. ***"' >"/home/ops/$file"
done
chown -R ops /home/ops

hostname "$VM_NAME"
cd /

# Keepers that report late look dead to the monitor, so the containers get more of the processors than the tests beside them.
shares="/sys/fs/cgroup/cpu$VM_CGROUP"
if [ -e /sys/fs/cgroup/cpu/cpu.shares ]; then
  mkdir -p "$shares"
  echo 8192 >"$shares/cpu.shares"
fi

/usr/sbin/sshd -D -e 2>>"/run/machine/disk/sshd.log" &
dockerd --cgroup-parent "$VM_CGROUP" --exec-opt native.cgroupdriver=cgroupfs --exec-root /run/docker --data-root /var/lib/docker \
  --storage-driver "$VM_STORAGE_DRIVER" --host unix:///run/docker.sock --log-level warn >>"/run/machine/disk/dockerd.log" 2>&1 &

# The first process adopts every orphan and has to bury it; bash does so while it waits.
while true; do
  sleep 3600 &
  wait -n || true
done
