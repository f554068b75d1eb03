// A machine in a SmallRing that speaks the peer protocol as a test tells it to. It has a key of its own,
// unless it is given a copy of a node's.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "base/environment/listeners.h"
#include "tests/simulation/support/small_ring.h"
#include "wire/peer/peer_codec.h"

namespace ringkv::simulation {

class ScriptedPeer final : private TransportHandler {
 public:
  explicit ScriptedPeer(SmallRing& ring)
      : ring_(ring), clock_(ring.world()), keyring_(clock_, 99), host_(ring.network(), "scripted") {
    keyring_.open();
    host_.set_tls(&keyring_);
    host_.attach(*this, [this] { host_.flush(); });
  }

  SimulatedKeyring& keyring() { return keyring_; }
  void copy_keys_of(SimulatedNode& node) {
    keyring_.set_files(node.keyring().files());
    keyring_.open();
  }

  // The greeting of a later boot of `node`, which holds `ring`.
  static PeerHello hello_as(const SimulatedNode& node, const RingDescription& ring) {
    return {.protocol = kProtocolVersion,
            .format = kFormatVersion,
            .cluster = ring.cluster,
            .node = node.node(),
            .disk = node.identity().disk,
            .boot = {0xB007},
            .generation = 1000,
            .name = node.name(),
            .peer_address = node.peer_address(),
            .lineage = ring.lineage,
            .epoch = ring.epoch,
            .features = supported_features()};
  }

  // Dials, greets, and returns the answer.
  Status greet(const SimulatedNode& to, const PeerHello& hello, bool encrypted = true) {
    hello_ = hello;
    return dial(to, hello, encrypted);
  }
  // Dials, asks to be admitted, and returns the answer.
  Status join(const SimulatedNode& to, const JoinRequest& request, bool encrypted = true) {
    return dial(to, request, encrypted);
  }
  // Uses the connection of the last greeting, whatever the answer was.
  void send(const PeerMessage& message) {
    CHECK(
        codec_.encode(message, {hello_.lineage, hello_.epoch}, clock_.now(), host_.output(connection_)).ok());
    host_.flush();
    ring_.pass(std::chrono::seconds(1));
  }

  // Listens there, and gives this answer to each greeting.
  void listen(const Address& address, const Result<PeerWelcome>& answer) {
    reply_.clear();
    answer.ok() ? codec_.encode(*answer, reply_) : codec_.encode_refusal(answer.status(), reply_);
    host_.listen(address, kPeerListener);
  }
  // It also gives this answer to each request to join.
  void answer_joins(const JoinAnswer& answer) { codec_.encode(answer, join_reply_); }
  size_t greetings_heard() const { return greetings_heard_; }
  // The proof in the last greeting that had one.
  const SecretProof& proof_heard() const { return proof_heard_; }
  // All other frames that came to the address.
  const std::vector<FrameType>& frames_heard() const { return frames_heard_; }

 private:
  template <class Question>
  Status dial(const SimulatedNode& to, const Question& question, bool encrypted) {
    question_.clear();
    codec_.encode(question, question_);
    answer_.reset();
    connection_ = host_.connect(to.peer_address(), {.encrypted = encrypted});
    CHECK(ring_.pass_until([this] { return answer_.has_value(); }));
    return answer_.value_or(Status());
  }

  void on_accepted(ConnectionId /*connection*/, ListenerId /*listener*/, const Remote& /*from*/) override {}
  void on_connected(ConnectionId connection, const VerifiedIdentity& /*proved*/) override {
    host_.output(connection) += question_;
  }
  size_t on_bytes(ConnectionId connection, std::string_view available) override {
    size_t used = 0;
    while (true) {
      const std::optional<Frame> frame = *read_frame(available.substr(used), kFrameBytesMax);
      if (!frame) return used;
      used += frame->bytes;
      on_frame(connection, *frame);
    }
  }
  void on_closed(ConnectionId connection, const Status& why) override {
    if (connection == connection_ && !answer_) answer_ = why;
  }

  void on_frame(ConnectionId connection, const Frame& frame) {
    if (connection == connection_ && frame.type == FrameType::kJoinAnswer) {
      const Result<JoinAnswer> answer = codec_.decode_join_answer(frame, {});
      answer_ = answer.ok() ? answer->status : answer.status();
    } else if (connection == connection_) {
      answer_ = codec_.decode_welcome(frame).status();
    } else if (frame.type == FrameType::kPeerHello) {
      ++greetings_heard_;
      const Result<PeerHello> hello = codec_.decode_hello(frame);
      if (hello.ok() && !hello->secret_proof.empty()) proof_heard_ = hello->secret_proof;
      host_.output(connection) += reply_;
    } else {
      frames_heard_.push_back(frame.type);
      if (frame.type == FrameType::kJoinRequest) host_.output(connection) += join_reply_;
    }
  }

  SmallRing& ring_;
  SimulatedClock clock_;
  SimulatedKeyring keyring_;
  SimulatedHost host_;
  PeerCodec codec_;

  PeerHello hello_;
  std::string question_;  // the first frame on a dialed connection
  ConnectionId connection_ = 0;
  std::optional<Status> answer_;

  std::string reply_;
  std::string join_reply_;
  SecretProof proof_heard_;
  size_t greetings_heard_ = 0;
  std::vector<FrameType> frames_heard_;
};

}  // namespace ringkv::simulation
