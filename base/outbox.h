// What a core wants done, in order: messages, and records to be put on disk. A message queued after a record
// leaves only when that record is on disk; one queued before it leaves at once. The shell
// (node/data_plane/committer.h) and nobody else keeps this rule.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/ids.h"

namespace ringkv {

// A small piece of state of our own that must be synced: a ring description, later votes and boots.
struct MetaRecord {
  std::string key;
  std::string value;
};

template <class Message>
class Outbox {
 public:
  struct Envelope {
    template <class Body>
    Envelope(NodeId to, Body&& body, bool after_records)
        : to(to), message(std::forward<Body>(body)), after_records(after_records) {}

    NodeId to;
    Message message;
    bool after_records;  // everything recorded in this outbox so far must be on disk before it leaves
  };

  Outbox() = default;
  ~Outbox() {
    if (envelopes_.capacity() == 0) return;
    envelopes_.clear();
    if (spares().size() < kSparesMax && envelopes_.capacity() <= kSpareCapacityMax)
      spares().push_back(std::move(envelopes_));
  }
  Outbox(Outbox&&) noexcept = default;
  Outbox& operator=(Outbox&&) noexcept = default;

  // `body`: one of the words of Message, or a whole Message.
  template <class Body>
  void send(NodeId to, Body&& body) {
    if (envelopes_.capacity() == 0) take_spare();
    envelopes_.emplace_back(to, std::forward<Body>(body), recorded_);
  }

  // This message leaves at once, even if records were staged before it.
  template <class Body>
  void send_ahead_of_records(NodeId to, Body&& body) {
    send(to, std::forward<Body>(body));
    envelopes_.back().after_records = false;
  }

  void record(MetaRecord record) {
    meta_records_.push_back(std::move(record));
    recorded_ = true;
  }

  // The core has staged data in the record store's open batch.
  void staged() { recorded_ = true; }

  // Runs a step of another core. Only that step's own messages wait for the data that it stages.
  template <class Step>
  void apart(Step step) {
    const bool had_recorded = recorded_;
    step();
    recorded_ = had_recorded;
  }

  std::vector<Envelope>& envelopes() { return envelopes_; }
  std::vector<MetaRecord>& meta_records() { return meta_records_; }
  bool empty() const { return envelopes_.empty() && meta_records_.empty() && !recorded_; }
  void clear() {
    envelopes_.clear();
    meta_records_.clear();
    recorded_ = false;
  }

 private:
  static constexpr size_t kSparesMax = 4;
  static constexpr size_t kSpareCapacityMax = 64;

  // Every message that a node takes fills an outbox of its own, and a few exist at once. They reuse their
  // memory.
  static std::vector<std::vector<Envelope>>& spares() {
    thread_local std::vector<std::vector<Envelope>> spares;
    return spares;
  }
  void take_spare() {
    if (spares().empty()) return;
    envelopes_.swap(spares().back());
    spares().pop_back();
  }

  std::vector<Envelope> envelopes_;
  std::vector<MetaRecord> meta_records_;
  bool recorded_ = false;
};

}  // namespace ringkv
