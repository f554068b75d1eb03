"""Runs in the guest of guest.py, and executes the host's scripts one at a time.

A request is a JSON line, followed by the script's input. An answer is a JSON line. An empty line announces each boot.
"""
import json
import subprocess


def main() -> None:
    with open("/dev/virtio-ports/agent", "r+b", buffering=0) as port:
        requests, answers = open(port.fileno(), "rb", closefd=False), open(port.fileno(), "w", closefd=False)
        print(file=answers, flush=True)
        for line in requests:
            request = json.loads(line)
            done = subprocess.run(["timeout", "--verbose", "--signal=KILL", str(request["timeout_s"]),
                                   "bash", "-e", "-o", "pipefail", "-c", request["script"]],
                                  input=requests.read(request["input_bytes"]), capture_output=True)
            texts = [text.decode(errors="replace") for text in (done.stdout, done.stderr)]
            print(json.dumps([done.returncode, *texts]), file=answers, flush=True)


if __name__ == "__main__":
    main()
