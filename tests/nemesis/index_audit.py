"""The last reads of the index workload, on the healed cluster."""
from faulty_cluster import SETTLE_S, FaultyCluster
from history import Fields
from indexes import IndexWorkload
from ports import Port
from processes import DONE, Node, dump, wait_until


def read_bucket_and_index(node: Node, work: IndexWorkload, port: Port,
                          bucket: str) -> tuple[dict[str, set[str]], list[Fields]]:
    """A write of unknown outcome may still take effect, so the bucket is read before and after the index."""
    values: dict[str, set[str]] = {}
    answer: Fields = {}

    def is_steady() -> bool:
        nonlocal values, answer
        values = dump(node, "--bucket", bucket)
        answer = work.scan(port, bucket, {})
        return answer["outcome"] == "ok" and dump(node, "--bucket", bucket) == values

    wait_until(is_steady, f"the last scan of the index of {bucket}", SETTLE_S)
    return values, answer["entries"]


def corrections_after_checks(cluster: FaultyCluster) -> dict[str, int]:
    """Each partition that a member drops starts a check, so this waits for the drops first."""
    def has_dropped_all() -> bool:
        left = {member["name"]: member["to_let_go"] for member in cluster["n1"].json("transfers")["members"]}
        return all(left.get(node.name) == 0 for node in cluster.staying())

    statistics: dict[str, Fields] = {}

    def have_checks_ended() -> bool:
        statistics.update({node.name: node.json("stats") for node in cluster.staying()})
        return not any(each["indexes.checking"] for each in statistics.values())

    wait_until(has_dropped_all, "the members to drop their former partitions", SETTLE_S)
    wait_until(have_checks_ended, "the checks of the indexes to end", SETTLE_S)
    return {name: each["indexes.corrections"] for name, each in statistics.items()}


def corrections_around_scrub(cluster: FaultyCluster) -> tuple[dict[str, int], dict[str, int]]:
    before = corrections_after_checks(cluster)
    answer = cluster["n1"].kvctl("scrub", "--timeout", f"{SETTLE_S}s", timeout=SETTLE_S + 30)
    assert answer.returncode == DONE, answer.stdout + answer.stderr
    return before, corrections_after_checks(cluster)
