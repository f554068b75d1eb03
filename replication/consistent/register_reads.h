// Runs the gets of consistent keys. Any node can coordinate them (docs/internals/registers.md).
//
// A get first asks just a quorum. If their answers don't prove a chosen state, it asks all owners, because a
// write may have been on its way. After that it asks the proposer for a round. This class is a core, and does
// no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <unordered_map>
#include <variant>
#include <vector>

#include "replication/consistent/register_quorum.h"
#include "replication/consistent/register_statistics.h"
#include "replication/coordinator/reads/get_request.h"
#include "replication/coordinator/request_environment.h"

namespace ringkv {

// Answers a get from the committed record of a key's only owner, which is a quorum by itself. Returns nothing
// if the get needs the proposer. This function is pure, so any thread may call it.
struct SoleOwner {
  uint64_t owner_mark = 0;
  uint64_t epoch = 0;
};
std::optional<ClientReply> sole_owner_reply(const GetRequest::Question& question, Record record,
                                            SoleOwner owner, uint64_t now_ms);

class RegisterReads {
 public:
  RegisterReads(RequestEnvironment& environment, RegisterStatistics& statistics)
      : environment_(environment), statistics_(statistics), alarms_(environment.settings.boot) {}

  void start(const Arrival& arrival, GetRequest::Question&& question, MessageOutbox& outbox);

  // A state that the key had at some moment during a get.
  struct Proof {
    std::optional<Version> state;  // empty if the key has no version
    std::vector<NodeId> owners;    // the owners that have answered
  };
  using OnProof = std::function<void(std::optional<Proof>, Time now, MessageOutbox&)>;
  // Runs a get for the proposer. Such a get never asks for a round. `done` is called once, possibly from
  // within this call.
  void prove(const RegisterName& name, Time now, Time deadline, OnProof done, MessageOutbox& outbox);

  void on(ReplicaGetReply&& reply, Moment moment, MessageOutbox& outbox);
  void on(const RegisterReadReply& reply, Moment moment, MessageOutbox& outbox);

  void on_ring(Time now, MessageOutbox& outbox);
  void on_view(Time now, MessageOutbox& outbox);
  void on_link_restored(NodeId node, Time now, MessageOutbox& outbox);
  void tick(Moment moment, MessageOutbox& outbox);
  void fail_all(const Status& why, Time now, MessageOutbox& outbox);

  size_t size() const { return reads_.size(); }

 private:
  enum class Stage : uint8_t { kQuorum, kAllOwners, kProposer, kAwaitingRing };
  struct Answer {
    NodeId owner;
    Hash128 hash;  // zero if the owner has no version
    bool voted = false;
    std::optional<Version> version;  // empty if the answer is a digest
    std::string excerpt = {};        // as in ReplicaGetReply
  };
  using Asker = std::variant<Requester, OnProof>;
  struct Read {
    Asker asker;
    GetRequest::Question question;
    Time started;
    RegisterQuorum quorum;
    Stage stage = Stage::kQuorum;
    std::vector<NodeId> asked = {};    // the owners asked in this stage, for a record or a round
    std::vector<NodeId> awaited = {};  // one entry for each unanswered request
    std::vector<Answer> answers = {};
  };
  using Reads = std::unordered_map<RequestNumber, Read>;

  void begin(Asker asker, GetRequest::Question&& question, Time started, Time now, MessageOutbox& outbox);
  template <class Predicate>
  void begin_again_if(Predicate is_void, Time now, MessageOutbox& outbox);
  void begin_again(Reads::iterator at, Time now, MessageOutbox& outbox);
  void ask(Reads::iterator at, NodeId owner, bool digest, MessageOutbox& outbox);
  void ask_the_others(Reads::iterator at, MessageOutbox& outbox);
  void go_on(Reads::iterator at, Time now, MessageOutbox& outbox);
  void ask_proposer(Reads::iterator at, const Status& last_refusal, Time now, MessageOutbox& outbox);
  void wake(Reads::iterator at, Time now, MessageOutbox& outbox);
  void set_alarm(Reads::iterator at, Time now);

  static bool proves_absence(const Read& read);
  static Answer* chosen_in(Read& read);
  void answer(Reads::iterator at, std::optional<Version> state, std::string_view excerpt, Moment moment,
              MessageOutbox& outbox);
  void fail(Reads::iterator at, Status why, Time now, MessageOutbox& outbox);
  void finish(Reads::iterator at, ClientReply reply, Time now, MessageOutbox& outbox);
  void finish_proof(Reads::iterator at, std::optional<Proof> proof, Time now, MessageOutbox& outbox);
  static bool is_for_proposer(const Read& read) { return std::holds_alternative<OnProof>(read.asker); }

  RequestEnvironment& environment_;
  RegisterStatistics& statistics_;
  RequestNumbers alarms_;  // Only its alarms are used.
  Reads reads_;
  NodeId slow_owner_;  // This owner is asked last until `slow_until_`.
  Time slow_until_{};
};

}  // namespace ringkv
