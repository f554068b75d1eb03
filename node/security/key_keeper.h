// Keeps a member's keyring in step with the ring. It fetches the keys of the CAs from other members, removes
// the file join.token when its token is no longer valid, and records in the ring a renewed certificate of the
// operator's PKI.
// It lives as long as one boot's data plane and membership.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "base/security/audit_event.h"
#include "base/security/keyring.h"
#include "base/security/secret_tokens.h"
#include "node/security/member_questions.h"

namespace ringkv {

bool has_all_ca_keys(const Keyring& keyring, const RingSecurity& security);

// False if every member reads the keys of the CAs from the cluster secret.
bool shares_ca_keys(const RingDescription& ring);

class KeyKeeper {
 public:
  KeyKeeper(Environment& environment, Doors& doors, Life& life, ClusterMember& member, Keyring& keyring,
            Audit audit);

  // `ca_keys` came with the answer to a join, and `founders_token` was made for a new cluster. Both may be
  // empty.
  Status start(const std::string& ca_keys, const TokenSecret& founders_token);
  void on_ring();
  // Call this only while the node serves.
  void on_tick(Time now);

 private:
  const RingDescription& ring() const { return life_.ring().description(); }
  void report(const Status& status);
  void fetch_ca_keys(Time now);
  void remove_void_join_token();
  void record_renewal(Time now);

  Environment& environment_;
  Life& life_;
  ClusterMember& member_;
  Keyring& keyring_;
  const Audit audit_;
  MemberQuestions questions_;

  std::vector<Member> members_;  // of the last ring
  bool follows_ring_ = true;     // false: the keyring has failed to take the ring's CAs
  std::string reported_;         // the last failure in the log
  uint64_t kept_token_id_ = 0;   // of the file join.token
  size_t next_asked_ = 0;
  bool fetching_ = false;
  Time looks_at_{};
  Time fetches_at_{};
  Duration round_pause_{};
  std::ptrdiff_t members_up_ = 0;  // at the last look for keys; a new ring sets it to 0
  Time renews_at_{};
};

}  // namespace ringkv
