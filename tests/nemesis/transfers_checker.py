"""Judges the calls of the type "transfer".

A "move" takes an "amount" from the account "source", gives it to "target", and adds 1 to its own "key" of the ledger.
Its answer has "condition_failed" if the source had too little. Otherwise it has the "revisions" of both accounts,
unless it is a repetition without results. A "get" reads the "balances" and "revisions" of all accounts atomically.
An "audit" is the last get. Its answer also has the "ledger", with the count of each key that exists.
The answer to a call of the type "backup" has the id of its "backup", and tells whether that is of "one_moment".
"""
import collections

from history import Call, Fields, Violation

ACCOUNTS = tuple(f"account:{number}" for number in range(6))
OPENING_BALANCE = 100


def has_succeeded(call: Call) -> bool:
    return call.is_ok and not call.answer.get("condition_failed")


def check_balances(read: Call) -> None:
    balances, total = read.answer["balances"], OPENING_BALANCE * len(ACCOUNTS)
    if sum(balances.values()) != total:
        raise Violation(f"transfer sum: {read} shows {sum(balances.values())} instead of {total}: {balances}")
    if min(balances.values()) < 0:
        raise Violation(f"transfer bound: {read} shows an overdrawn account: {balances}")


def check_order(account: str, calls: list[Call]) -> None:
    """A read shows at least the highest revision that was answered before it began, and a move makes a higher one."""
    def revision_of(call: Call) -> int:
        return int(call.answer["revisions"][account])

    own = [call for call in calls if account in call.answer.get("revisions", ())]
    answered = collections.deque(sorted(own, key=lambda call: call.ended))
    newest = None
    for call in own:
        while answered[0].ended < call.begun:
            earlier = answered.popleft()
            newest = max(newest or earlier, earlier, key=revision_of)
        if newest and revision_of(call) < revision_of(newest) + (call.asked["verb"] == "move"):
            raise Violation(f"transfer order: {account}: {call} has the revision {revision_of(call)}, after {newest} "
                            f"had {revision_of(newest)}")


def check_ledger(moves: list[Call], audit: Call) -> None:
    balances = dict.fromkeys(ACCOUNTS, OPENING_BALANCE)
    for move in moves:
        count = audit.answer["ledger"].get(move.asked["key"], 0)
        if count > 1:
            raise Violation(f"transfer ledger: {move} has happened {count} times")
        if has_succeeded(move) and not count:
            raise Violation(f"transfer ledger: {move} was acknowledged, but is not in the ledger")
        if count and not has_succeeded(move) and move.answer["outcome"] != "unknown":
            raise Violation(f"transfer ledger: {move} has failed, but is in the ledger")
        balances[move.asked["source"]] -= count * move.asked["amount"]
        balances[move.asked["target"]] += count * move.asked["amount"]
    if balances != audit.answer["balances"]:
        raise Violation(f"transfer ledger: {audit} shows {audit.answer['balances']}, but the ledger gives {balances}")


def check_transfers(calls: list[Call]) -> None:
    reads = [call for call in calls if call.is_ok and call.asked["verb"] != "move"]
    for read in reads:
        check_balances(read)
    for account in ACCOUNTS:
        check_order(account, calls)
    if not reads or reads[-1].asked["verb"] != "audit":
        raise Violation("transfer ledger: the ledger could not be read at the end")
    check_ledger([call for call in calls if call.asked["verb"] == "move"], reads[-1])


def check_backup(moves: list[Call], backup: Call, restored: Fields) -> None:
    """`restored` has the "balances" and the "ledger". A move that overlaps the backup may be in it and yet fail."""
    balances = dict.fromkeys(ACCOUNTS, OPENING_BALANCE)
    if sum(restored["balances"].values()) != sum(balances.values()):
        raise Violation(f"backup sum: {backup} has {restored['balances']}")
    for move in moves:
        count = restored["ledger"].get(move.asked["key"], 0)
        is_settled = move.ended < backup.begun and move.answer["outcome"] != "unknown"
        if count > (move.begun < backup.ended) or (is_settled and count != has_succeeded(move)):
            raise Violation(f"backup ledger: {backup} has {move} {count} times")
        balances[move.asked["source"]] -= count * move.asked["amount"]
        balances[move.asked["target"]] += count * move.asked["amount"]
    if balances != restored["balances"]:
        raise Violation(f"backup ledger: {backup} has {restored['balances']}, but its ledger gives {balances}")


def check_progress(calls: list[Call], ports: tuple[str, ...], fewest: int) -> None:
    """Each port must have served `fewest` transfers, and as many reads."""
    counts = collections.Counter((call.asked["port"], call.asked["verb"]) for call in filter(has_succeeded, calls))
    for port in ports:
        for verb, what in (("move", "transfers"), ("get", "atomic reads")):
            if counts[port, verb] < fewest:
                raise Violation(f"transfer progress: {counts[port, verb]} {what} succeeded through the {port} port, "
                                f"and the run needs {fewest}")
