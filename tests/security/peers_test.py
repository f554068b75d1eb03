"""What a stranger and a member can say on the peer port, and what somebody on the network can see of it."""
import unittest

from checks import SecurityCase, peer_refusal, stop, succeed
from processes import LONG, Cluster, free_ports, members, wait_until
from support import (PEER_REFUSED, PREPARE, PROMISE, RING_CHOSEN, RING_WANTED, STATE_DELTAS, Connection, Pki, Relay,
                     field, fixed64, frame, own_certificate, refusal_in)


def ballot_of(identity):
    return field(1, 1000) + fixed64(2, int(identity["node"], 16)) + fixed64(3, 1)


def state_of(node_id, address="127.0.0.1:1"):
    """A StateDeltas message in which the node has this address."""
    return field(1, fixed64(1, node_id) + fixed64(2, 1) + field(3, 1000) + field(5, address) + field(6, address))


class Peers(SecurityCase):
    """n3 is stopped, and the tests use its key."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, tls=True))
        cls.n1, cls.n2, cls.n3 = cls.cluster.live()
        succeed(cls.n1.kvctl("wait", "joined"))
        stop(cls.n3)
        cls.pki = cls.enterClassContext(Pki())
        cls.stranger = cls.pki.issue(None, "n2")
        cls.ring = cls.n1.json("ring")

    def tearDown(self):
        self.assertEqual(self.n1.json("ring")["digest"], self.ring["digest"])
        n2 = next(member for member in self.n1.json("status")["members"] if member["name"] == "n2")
        self.assertEqual((n2["state"], n2["peer"]), ("up", self.n2.peer_address))

    def connect_as_n3(self):
        connection = self.enterContext(Connection(self.n1.peer_address, certificate=own_certificate(self.n3)))
        self.assertIsNone(connection.greet_as_peer(self.n3.identity(), self.n1.identity()))
        return connection

    def test_a_plain_greeting_is_told_to_use_tls(self):
        with Connection(self.n1.peer_address) as connection:
            self.assertRegex(connection.greet_as_peer(self.n2.identity(), self.n1.identity()), "^the cluster uses TLS")

    def test_a_stranger_is_not_believed_for_claiming_a_later_ring(self):
        invented = {**self.n2.identity(), "name": "n9", "node": "9", "disk": "9"}
        for identity in (self.n2.identity(), invented):
            self.assertIsNotNone(peer_refusal(self.n1, identity, self.stranger, epoch=1000))

    def test_no_message_is_taken_before_a_greeting(self):
        n2 = self.n2.identity()
        for kind, message in ((STATE_DELTAS, state_of(int(n2["node"], 16))), (RING_WANTED, b""),
                              (RING_CHOSEN, field(1, 2) + field(2, 1000)), (PREPARE, field(3, ballot_of(n2)))):
            with self.subTest(kind), Connection(self.n1.peer_address, certificate=self.stranger) as connection:
                connection.send(kind, message)
                self.assertIsNotNone(connection.receive(PEER_REFUSED))
                self.assertEqual(connection.input.read(), b"")

    def test_a_member_cannot_greet_as_another(self):
        reason = "it proved the key of n3, not the key of n2"
        for epoch in (1, 1000):
            self.assertRegex(peer_refusal(self.n1, self.n2.identity(), own_certificate(self.n3), epoch=epoch), reason)
        self.assert_logged(self.n1, reason)
        self.assert_audited(self.n1, '"door":"peer"', reason)

    def test_a_member_cannot_propose_or_vote_as_another(self):
        n2, epoch = self.n2.identity(), field(1, self.ring["epoch"] + 1)
        voter = fixed64(1, int(n2["node"], 16)) + fixed64(2, int(n2["disk"], 16)) + fixed64(3, 1)
        reason = f"connected as node {self.n3.identity()['node']} but sent a message as node {n2['node']}"
        for kind, message in ((PREPARE, epoch + field(2, self.ring["digest"]) + field(3, ballot_of(n2))),
                              (PROMISE, epoch + field(2, ballot_of(self.n1.identity())) + field(3, voter))):
            connection = self.connect_as_n3()
            connection.send(kind, message + field(15, 1), epoch=self.ring["epoch"])
            self.assertRegex(refusal_in(connection.receive(PEER_REFUSED), None), reason)
        self.assert_logged(self.n1, reason)

    def test_invented_members_in_gossip_are_not_kept(self):
        connection = self.connect_as_n3()
        with self.assert_grows_less(self.n1, mib=50 if LONG else 5):
            for first in range(1, 1_000_000 if LONG else 30_000, 1000):
                states = b"".join(map(state_of, range(first, first + 1000)))
                connection.send(STATE_DELTAS, states + field(15, 1), epoch=self.ring["epoch"])
            # The refusal of this last frame shows that the node has read all the others.
            connection.socket.sendall(frame(STATE_DELTAS, state_of(1) * 2001 + field(15, 1)))
            self.assertRegex(refusal_in(connection.receive(PEER_REFUSED), None), "states")
        self.assertEqual(list(self.cluster.states(self.n1)), ["n1", "n2", "n3"])

    def test_a_member_cannot_greet_as_an_invented_one(self):
        for number in range(1, 21):
            invented = {**self.n3.identity(), "name": f"x{number}", "node": f"{number:x}"}
            self.assertIsNotNone(peer_refusal(self.n1, invented, own_certificate(self.n3), epoch=1000))

    def test_the_dates_and_the_issuer_of_a_members_certificate_do_not_matter(self):
        expired = self.pki.issue(None, "anybody", starts=-200, ends=-100, key=own_certificate(self.n3).key)
        self.assertIsNone(peer_refusal(self.n1, self.n3.identity(), expired))


class Eavesdropper(SecurityCase):
    def test_a_relay_between_two_nodes_sees_no_key_value_or_secret(self):
        with Cluster(1, ("--replicas", "2"), tls=True) as cluster:
            n1, n2 = cluster["n1"], cluster.add(2)
            with Relay(n1.peer) as to_n1, Relay(n2.peer, free_ports(1)[0]) as to_n2:
                n2.origin = ("--join", to_n1.address, "--join-token-file", cluster.join_token_file)
                n2.start("--advertise-peer", to_n2.address)
                wait_until(lambda: members(n1) == {"n1": "normal", "n2": "normal"}, "n2 to join")
                cluster.wait_all_up()
                before = to_n2.bytes_seen()
                succeed(n1.kvctl("put", "private-key", "private-value" * 1000, "--w", "2"))
                self.assertGreater(to_n2.bytes_seen() - before, 13_000)

            secret = cluster.join_token_file.read_text().strip().split(".")[-1]
            for relay in (to_n1, to_n2):
                self.assertGreater(relay.bytes_seen(), 0)
                for text in (b"private-", b"PRIVATE KEY", secret.encode(), bytes.fromhex(secret)):
                    self.assertFalse(relay.saw(text), text)


if __name__ == "__main__":
    unittest.main()
