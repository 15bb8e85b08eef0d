"""Imitates a task supervisor of releases 0.2.0 to 0.5.0, which keeps running when the agent is upgraded.

It takes the same arguments, `__supervise ALLOC TASK RECORD`, and reads the task's command as JSON from stdin. It
follows the same protocol: a queued SIGRTMIN carries the signal for the task, other signals are ignored, and the task's
exit is appended to the record. It does not isolate the task.

Do not adapt this file to a newer agent. Newer agents must work with the old supervisor.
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
            os.kill(task.pid, got.si_status)  # Python has no si_value, but si_status is at the same offset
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
