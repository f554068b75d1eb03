"""A load in which the drivers of old_clients.py race on one hash and one counter, and overwrite large values."""
from old_clients import AuditedLoad

# From 32 KiB on, nodes keep a value in a blob file. They also index the entries of a large hash.
FIRST_FIELDS = {b"first:%d" % number: b"x" * 40 for number in range(1000)}
LARGE_REPEATS = 20_000
RACING = "racing"


def large_value(number):
    return b"%08d" % number * LARGE_REPEATS


class RacingWrites(AuditedLoad):
    prefix = "racing"

    def __init__(self, drivers):
        super().__init__(drivers, pause=0.02)
        self.sent = [0] * len(drivers)
        self.acked = [set() for _ in drivers]  # the numbers of the turns in which all three writes have succeeded
        operations = [{"op": "hash_set", "field": field, "value": value} for field, value in FIRST_FIELDS.items()]
        drivers[0]("update", key=b"hash", bucket=RACING, operations=operations)

    def write(self, writer, db):
        self.sent[writer] += 1
        turn = self.sent[writer]
        db("update", key=b"hash", bucket=RACING,
           operations=[{"op": "hash_set", "field": b"%d:%d" % (writer, turn), "value": b"1"}])
        db("increment", key=b"counter", bucket=RACING)
        db("put", key=b"large:%d" % writer, value=large_value(turn), bucket=RACING)
        self.acked[writer].add(turn)
        self.acknowledged += 1

    def audit(self, db):
        acked = [set(turns) for turns in self.acked]
        fields = {bytes.fromhex(field) for field in db("get", key=b"hash", bucket=RACING)["fields"]}
        count = sum(map(int, db.values(b"counter", bucket=RACING)))
        if not sum(map(len, acked)) <= count <= sum(self.sent):
            self.wrong.append(f"{db.client} read the count {count} after {sum(map(len, acked))} increments")
        expected = {*FIRST_FIELDS, *(b"%d:%d" % (writer, turn) for writer, turns in enumerate(acked) for turn in turns)}
        if expected - fields:
            self.wrong.append(f"{db.client} missed the fields {sorted(expected - fields)[:5]}")
        for writer, turns in enumerate(acked):
            values = db.values(b"large:%d" % writer, bucket=RACING)
            numbers = [int(value[:8]) for value in values]
            if values != [large_value(number) for number in numbers] or max([0, *numbers]) < max([0, *turns]):
                self.wrong.append(f"{db.client} read the large values {numbers} after {max([0, *turns])}")
