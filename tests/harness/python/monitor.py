#!/usr/bin/python3
"""Writes to the ensemble twice per second, watches its members, and reports lost writes.

  monitor.py watch DIRECTORY
      Runs until killed. DIRECTORY/addresses lists the members and may grow.
  monitor.py judge DIRECTORY MAX_GAP ADDRESS…
      Checks that these members have every acknowledged write, that there were never two leaders at once, and that at
      most MAX_GAP seconds passed between two writes, and since the last one.

DIRECTORY/acknowledged has a line `time counter` for each acknowledged write. DIRECTORY/members has a line `time
address mode previous` for each change of a member's mode: leader, follower, observer, electing, or `-` if it is
unreachable. `previous` is the time of the last poll that returned the old mode.
"""
import itertools
import pathlib
import sys
import threading
import time

from zookeeper_client import NODE_EXISTS, Session, ZooKeeperError, four_letters

PORT = 2181
NOBODY = "-"
TICK = 2  # seconds for which a reconnected leader may not know that it was replaced


def record(file, *words):
    print(f"{time.time():.3f}", *words, file=file, flush=True)


def write(session, path):
    """Creates a node. An existing node counts as success, because the reply to an earlier attempt may have been
    lost.
    """
    try:
        session.create(path, "")
    except ZooKeeperError as refusal:
        if refusal.error != NODE_EXISTS:
            raise


def addresses(directory):
    return (directory / "addresses").read_text().split()


def write_forever(directory, file):
    counter = int(time.time() * 10)  # a node of an earlier writer must not hide a lost write
    session, turn = None, 0
    while True:
        try:
            if not session:
                members_now = addresses(directory)
                session = Session(members_now[turn % len(members_now)], PORT, timeout=3)
                write(session, "/writes")
            write(session, f"/writes/{counter:08d}")
            record(file, counter)
            counter += 1
            time.sleep(0.5)
        except (OSError, SystemExit):
            session, turn = None, turn + 1
            time.sleep(0.1)


def mode(address):
    try:
        answer = four_letters(address, PORT, "srvr", timeout=2)
    except OSError:
        return NOBODY
    return next((line.split()[1] for line in answer.splitlines() if line.startswith("Mode:")), "electing")


def watch_forever(address, file):
    before, last_asked = None, 0
    while True:
        asked, now = time.time(), mode(address)
        if now != before:
            record(file, address, now, f"{last_asked:.3f}")
        before, last_asked = now, asked
        time.sleep(0.2)


def watch_all(directory, file):
    watched = set()
    while True:
        for address in set(addresses(directory)) - watched:
            threading.Thread(target=watch_forever, args=(address, file), daemon=True).start()
            watched.add(address)
        time.sleep(1)


def watch(directory):
    with open(directory / "acknowledged", "a") as writes, open(directory / "members", "a") as members:
        threading.Thread(target=watch_all, args=(directory, members), daemon=True).start()
        write_forever(directory, writes)


def rows(file):
    return [line.split() for line in file.read_text().splitlines()]


def members(directory):
    """Returns the fewest members up at once and the longest time without a leader, counted from full strength."""
    modes, history = {}, []
    for when, address, now, _ in rows(directory / "members"):
        modes[address] = now
        history.append((float(when), sum(mode != NOBODY for mode in modes.values()), "leader" in modes.values()))
    most = max((up for _, up, led in history if led), default=0)
    complete = next((i for i, (_, up, led) in enumerate(history) if led and up == most), len(history))
    least, leaderless, gone = most, 0, None
    for when, up, led in history[complete:]:
        least = min(up, least)
        if not led:
            gone = gone or when
        elif gone:
            leaderless, gone = max(leaderless, when - gone), None
    return least, leaderless


def leaders_at_once(directory):
    """Returns the pairs of members whose terms as leader overlapped."""
    began, reigns = {}, []
    for when, address, now, last_asked in rows(directory / "members"):
        if address in began:
            reigns.append((began.pop(address), float(last_asked), address))
        if now == "leader":
            began[address] = float(when)
    reigns += [(since, time.time(), address) for address, since in began.items()]
    return [(one[2], other[2], max(one[0], other[0])) for one, other in itertools.combinations(reigns, 2)
            if min(one[1], other[1]) - max(one[0], other[0]) > TICK]


def judge(directory, max_gap, *addresses):
    writes = rows(directory / "acknowledged")
    if not writes:
        print("no write was acknowledged")
        return 1
    times = [float(when) for when, _ in writes] + [time.time()]
    gap = max(later - earlier for earlier, later in zip(times, times[1:]))
    has_outage = gap > float(max_gap)
    if has_outage:
        print(f"no write was acknowledged for {gap:.1f} s; the limit is {max_gap} s")
    wanted = {f"{int(counter):08d}" for _, counter in writes}
    lost = 0
    for address in addresses:
        missing = sorted(wanted - set(Session(address, PORT).children("/writes")))
        if missing:
            print(f"{address} lost {len(missing)} acknowledged writes, the first is {missing[0]}")
        lost += len(missing)
    two = leaders_at_once(directory)
    for one, other, when in two:
        print(f"{one} and {other} both led the ensemble at {when:.3f}")
    least, leaderless = members(directory)
    print(f"{len(writes)} writes, {lost} lost, longest gap {gap:.1f} s; never fewer than {least} members, "
          f"a new leader after {leaderless:.1f} s")
    return 1 if lost or two or has_outage else 0


if __name__ == "__main__":
    what, where, *arguments = sys.argv[1:]
    sys.exit({"watch": watch, "judge": judge}[what](pathlib.Path(where), *arguments))
