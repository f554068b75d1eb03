// Gathers the TLS status of the cluster from all members.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/security/keyring.h"
#include "node/security/member_questions.h"
#include "ringkv/security.h"

namespace ringkv {

class TlsSurvey {
 public:
  using Done = std::function<void(TlsStatus)>;
  // Fills in what the node's ports have seen of plain and tokenless clients.
  using FillOpenUse = std::function<void(MemberTls&)>;

  // `keyring` may be nullptr.
  TlsSurvey(const Clock& clock, Doors& doors, Life& life, ClusterMember& member, const Keyring* keyring,
            FillOpenUse fill_open_use);

  // Returns this node's answer to another member's survey. Its `status` holds only the warnings about this
  // node.
  SecurityReport own_answer() const;
  // Calls `done` once, well before the deadline. Members that were declared lost are left out.
  void run(Time deadline, Done done);
  // Like run(), but it waits at most `patience` for the members' answers.
  void run_within(Duration patience, Done done);
  // Asks again for up to three seconds, until all members that answer have the keys of the CAs.
  void run_until_keys_have_spread(Time deadline, Done done);
  void on_tick(Time now);
  bool is_idle() const { return repetitions_.empty(); }

 private:
  struct Repetition {
    Time at;
    std::function<void()> run;
  };

  MemberTls own_report() const;
  std::vector<std::string> ring_warnings() const;
  void repeat_until(Time until, Time deadline, Done done);

  const Clock& clock_;
  Life& life_;
  ClusterMember& member_;
  const Keyring* const keyring_;
  const FillOpenUse fill_open_use_;
  MemberQuestions questions_;
  std::vector<Repetition> repetitions_;
};

}  // namespace ringkv
