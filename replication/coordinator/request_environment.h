// What all requests of one coordinator share: the ring as seen from here, their numbers, what became of
// operations, what is counted, and the way back to who asked.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/requests/client_message.h"
#include "replication/coordinator/operation_table.h"
#include "replication/coordinator/replica_gaps.h"
#include "replication/coordinator/request_statistics.h"
#include "replication/protocol/admission_places.h"
#include "replication/protocol/arrival.h"
#include "replication/protocol/core.h"
#include "replication/protocol/messages.h"
#include "replication/protocol/request_numbers.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

// Nobody sets them but the simulator, whose load would never reach them.
struct CoordinatorBounds {
  size_t requests_max = 20'000;  // under way at once; more: OVERLOADED
  // Of requests under way and in the store's backlog; more: OVERLOADED.
  size_t held_bytes_max = size_t{64} << 20;
  size_t operations_max = OperationTable::kEntriesMax;
};

struct CoordinatorSettings {
  NodeId self;
  Boot boot;
  Durability durability = Durability::kSynced;
  CoordinatorBounds bounds = {};
  // A hint is kept for a near owner that has not acknowledged a put after this time. See hint_delays.h.
  Duration hint_delay = std::chrono::milliseconds(200);
  bool hints = true;  // false: none are kept, and only owners acknowledge puts
  TokenFunction token = &token_of;
  bool coalesce_gets = true;  // of hot keys
  bool spread_gets = true;
  const RetiredBoots* retired = nullptr;  // the node's list, by which the marks in answers are read
  ProgramRunner* programs = nullptr;
  OwnReplica* replica = nullptr;
  AdmissionPlaces* admission = nullptr;
};

struct RequestEnvironment {
  RequestEnvironment(const CoordinatorSettings& settings, const Ring& ring)
      : settings(settings),
        view(settings.self, ring, settings.token),
        numbers(settings.boot),
        operations(settings.bounds.operations_max) {}

  // To the door that it came through, or to the node that has forwarded it.
  void answer(const Requester& requester, ClientReply reply, MessageOutbox& outbox);
  // Answers and counts a read that has used only this node's memory.
  void answer_at_once(const Requester& requester, RequestKind kind, ClientReply&& reply,
                      MessageOutbox& outbox);

  // Nothing was written. A retry that was refused is remembered: its first try, should it come late, must not
  // be taken.
  void refuse(const Arrival& arrival, const ClientPut& put, KeyTag tag, Status why, MessageOutbox& outbox);

  // Prepares a put that was not stamped for being routed again.
  void let_begin_anew(ClientPut& put, Time deadline);

  const CoordinatorSettings settings;
  RingView view;
  ReplicaGaps gaps{view};
  RequestNumbers numbers;
  OperationTable operations;
  RequestStatistics statistics;
  size_t held_bytes = 0;            // of requests under way
  std::vector<NodeId> catching_up;  // These members await many hints.
  Duration clock_doubt{};           // so much later than the wall's clock says it may be
};

OperationTable::Outcome outcome_of(const Status& status);

// UNKNOWN_OUTCOME; with the name by which its client can learn more, if it gave one.
Status unknown_outcome_of(std::string_view key, const OperationName& operation, std::string_view reason);
// The message for a step gives only the reason, because its atomic write may still have a certain outcome.
Status unknown_outcome_of(const ClientPut& put, Boot boot, std::string_view reason);

}  // namespace ringkv
