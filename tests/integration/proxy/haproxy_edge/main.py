"""Runs on the virtual host of haproxy_edge.sh. Installs the image's scripts, and runs the tests in order.

  main.py WORK [MODULE…]
"""
import re
import shutil
import sys
import time
import traceback
from pathlib import Path

import acme
import options
from proxy_backends import Server


def install_image(context):
    """Executes the COPY instructions of the image's Dockerfile."""
    for source, target in re.findall(r"^COPY (\S+) (\S+)$", (context / "Dockerfile").read_text(), re.M):
        shutil.copy(context / source, target)
        Path(target).chmod(0o755)


def origin_answer(handler):
    handler.reply(200, "origin", **{"Cache-Control": "max-age=60"})


def main():
    work = Path(sys.argv[1])
    install_image(work / "tree/images/haproxy")
    Path("/run/secrets").mkdir()
    origin = Server("127.0.6.1", 18300, origin_answer)
    for module in (options, acme):
        if sys.argv[2:] and module.__name__ not in sys.argv[2:]:
            continue
        try:
            context = {"work": work, "origin": origin, **module.set_up(work)}
            for test in module.ALL:
                start = time.monotonic()
                test(**context)
                print(f"ok   {time.monotonic() - start:5.1f} s  {module.__name__}: {test.__name__}", flush=True)
        except Exception:  # any error fails the test, and the later ones depend on it
            traceback.print_exc()
            for log in sorted(work.glob("*.log")):
                print(f"--- the last lines of {log}", *log.read_text().splitlines()[-25:], sep="\n")
            sys.exit(1)


main()
