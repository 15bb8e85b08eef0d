"""Stands in for a task supervisor of release 520e35f or 2255b62, which goes on running when the agent is upgraded.

It is started with that supervisor's arguments, `__supervise ALLOC TASK RECORD`, and reads the task's command as JSON from
its input. It behaves as that supervisor does towards an agent: a queued SIGRTMIN carries the signal for the task, other
signals are ignored, and the task's end is added to the record. It does not isolate the task.

Do not adapt this file to a newer agent: it is what that agent finds on a machine.
"""

import json
import os
import signal
import subprocess
import sys
import time

SI_QUEUE = -1


def main() -> None:
    _, task_name, record = sys.argv[1:]
    wanted = json.loads(sys.stdin.readline())
    with open(os.path.join(wanted["directory"], "../alloc/logs", f"{task_name}.stdout.0"), "ab") as log:
        task = subprocess.Popen(wanted["command"], cwd=wanted["directory"], stdout=log, start_new_session=True)
    signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
    print(task.pid, flush=True)

    while task.poll() is None:
        got = signal.sigwaitinfo({signal.SIGRTMIN, signal.SIGCHLD})
        if got.si_signo == signal.SIGRTMIN and got.si_code == SI_QUEUE:
            os.kill(task.pid, got.si_status)  # Python has no si_value, which shares its place with si_status
    try:
        os.killpg(task.pid, signal.SIGKILL)
    except ProcessLookupError:
        pass

    number = max(0, -task.returncode)
    end = f"end {128 + number if number else task.returncode} {number} 0 {time.time_ns()}\n"
    with open(record, encoding="utf-8") as file:
        text = file.read()
    with open(record, "w", encoding="utf-8") as file:
        file.write(text.removesuffix("whole\n") + end + "whole\n")


if __name__ == "__main__":
    main()
