"""The parent of one task, which outlives the plugin. Usage: `executor.py FOLDER [COMMAND...]`.

It runs the task in FOLDER/task.json, prints "started PID" or an error, and writes the exit status to FOLDER/exit.json.
With COMMAND, it executes that command in the task's environment instead."""

import json
import os
import sys

FOLDER = sys.argv[1]
with open(f"{FOLDER}/task.json", encoding="utf-8") as file:
    TASK = json.load(file)
TASK_DIR = f"{TASK['alloc_dir']}/{TASK['name']}"
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
MS_RDONLY, MS_REMOUNT, MS_BIND, MS_REC, MS_PRIVATE = 1, 32, 4096, 16384, 1 << 18


def libc(function, *arguments):
    import ctypes
    arguments = [argument.encode() if isinstance(argument, str) else argument for argument in arguments]
    if getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{function}{arguments}: {os.strerror(ctypes.get_errno())}")


def bind(source, target, read_only=False):
    os.makedirs(target if os.path.isdir(source) else os.path.dirname(target), exist_ok=True)
    if not os.path.exists(target):
        os.close(os.open(target, os.O_CREAT))
    libc("mount", source, target, None, MS_BIND | MS_REC, None)
    if read_only:
        libc("mount", None, target, None, MS_BIND | MS_REMOUNT | MS_RDONLY, None)


def enter_files():
    """An "image" consists of the host's programs. Without a root, mounts are placed below the task's directory."""
    root = f"{FOLDER}/root" if TASK["files"] == "image" else TASK_DIR
    mounts = [(mount["host"], mount["task"], mount.get("read_only")) for mount in TASK["mounts"] + TASK["devices"]]
    if mounts or TASK["files"] == "image":
        libc("unshare", CLONE_NEWNS)
        libc("mount", None, "/", None, MS_REC | MS_PRIVATE, None)
    if TASK["files"] == "image":
        os.makedirs(root, exist_ok=True)
        libc("mount", "tmpfs", root, "tmpfs", 0, None)
        mounts = [*((path, path, True) for path in ("/bin", "/etc", "/lib", "/lib64", "/sbin", "/usr") if os.path.exists(path)),
                  ("/dev/null", "/dev/null", False), ("/proc", "/proc", False), (f"{TASK['alloc_dir']}/alloc", "/alloc", False),
                  (f"{TASK_DIR}/local", "/local", False), (f"{TASK_DIR}/secrets", "/secrets", False), *mounts]
    for source, target, read_only in mounts:
        bind(source, f"{root}/{target.lstrip('/')}", read_only)
    os.chdir(root)
    if TASK["files"] in ("image", "chroot"):
        os.chroot(".")


def join_cgroups():
    """Like Nomad's executor: under cgroup v1, only the cpuset is named, and the other paths are a convention."""
    named = TASK["resources"]["cgroup"]
    groups = [named] if named else []
    if named.startswith("/sys/fs/cgroup/cpuset/"):
        groups += [f"/sys/fs/cgroup/{name}/nomad/{TASK['alloc_id']}.{TASK['name']}" for name in ("freezer", "cpu", "memory")]
    for group in groups:
        with open(f"{group}/cgroup.procs", "w", encoding="utf-8") as members:
            members.write(str(os.getpid()))


def user_ids():
    user = TASK["user"]
    if user.startswith("nomad-"):
        return int(user[6:]), int(user[6:])
    import pwd
    return pwd.getpwnam(user)[2:4]


def become(command):
    import signal
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    join_cgroups()
    ids = user_ids() if TASK["user"] else None
    if TASK["network"]["path"]:
        libc("setns", os.open(TASK["network"]["path"], os.O_RDONLY), CLONE_NEWNET)
    os.get_exec_path()  # imports a module, which is impossible after chroot
    enter_files()
    if ids and ids[0] != os.getuid():
        os.setgroups([])
        os.setgid(ids[1])
        os.setuid(ids[0])
    os.execvpe(command[0], command, {"PATH": "/usr/bin:/bin:/usr/sbin:/sbin", **TASK["env"], **TASK["device_env"]})


def run():
    errors, report = os.pipe()
    pid = os.fork()
    if pid == 0:
        try:
            os.setsid()
            for number, path in ((1, TASK["stdout"]), (2, TASK["stderr"])):
                os.dup2(os.open(path or os.devnull, os.O_WRONLY), number)
            become([TASK["config"]["command"], *(TASK["config"].get("args") or [])])
        except Exception as error:
            os.write(report, repr(error).encode())
        os._exit(127)
    os.close(report)
    try:
        os.write(1, (os.read(errors, 4096) or f"started {pid}".encode()) + b"\n")
    except BrokenPipeError:
        pass
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    with open(f"{FOLDER}/exit.json", "w", encoding="utf-8") as status:
        json.dump(code, status)


if __name__ == "__main__":
    become(sys.argv[2:]) if sys.argv[2:] else run()
