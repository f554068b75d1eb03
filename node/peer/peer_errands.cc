#include "node/peer/peer_errands.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

Status connection_failure(const Address& address, std::string_view why) {
  return unavailable(cat(address, ": ", why)).with_reason(StatusReason::kConnectionFailed);
}

void answer_failed(PeerErrands::Question& question, const Status& why) {
  if (auto* identify = std::get_if<PeerErrands::Identify>(&question)) {
    identify->done(why);
  } else if (auto* handshake = std::get_if<PeerErrands::Handshake>(&question)) {
    handshake->done(why);
  } else {
    std::get<PeerErrands::Join>(question).done(JoinAnswer{why, {}, {}});
  }
}

}  // namespace

PeerErrands::PeerErrands(Transport& transport, const PeerFaults& faults, PeerCodec& codec,
                         const PeerGuard& guard)
    : transport_(transport), faults_(faults), codec_(codec), guard_(guard) {}

bool PeerErrands::needs_tls(const Question& question) const {
  if (const auto* identify = std::get_if<Identify>(&question))
    return guard_.demands_proof() || guard_.asks_with_secret() || identify->encrypted ||
           !identify->key.empty();
  return std::holds_alternative<Handshake>(question) || guard_.joins_by_tls();
}

Status PeerErrands::check_prover(const Errand& errand, const PeerWelcome& welcome) const {
  const std::string& key = std::get<Identify>(errand.question).key;
  if (Status status = guard_.check_answer_proves_secret(errand.proved, welcome.secret_proof); !status.ok())
    return status;
  if (key.empty()) return guard_.check_answer(welcome.node, errand.proved);
  return errand.proved.name == key ? Status() : unavailable("the node that answers has another key");
}

void PeerErrands::ask(const Address& address, Question question, Time now, Duration patience) {
  const auto* identify = std::get_if<Identify>(&question);
  const bool dropped = identify != nullptr && faults_.drops(identify->hello.to);
  errands_.push_back({dropped ? 0 : transport_.connect(address, {.encrypted = needs_tls(question)}),
                      address,
                      now + patience,
                      patience,
                      std::move(question),
                      {}});
}

PeerErrands::Errands::iterator PeerErrands::find(ConnectionId connection) {
  return std::find_if(errands_.begin(), errands_.end(),
                      [&](const Errand& errand) { return errand.connection == connection; });
}

bool PeerErrands::owns(ConnectionId connection) const {
  return std::any_of(errands_.begin(), errands_.end(),
                     [&](const Errand& errand) { return errand.connection == connection; });
}

PeerErrands::Errand PeerErrands::take(Errands::iterator errand) {
  Errand taken = std::move(*errand);
  errands_.erase(errand);
  if (taken.connection != 0) transport_.close(taken.connection);
  return taken;
}

void PeerErrands::on_connected(ConnectionId connection, const VerifiedIdentity& proved, Time now) {
  const auto errand = find(connection);
  if (errand == errands_.end()) return;
  errand->by = now + errand->patience;
  errand->proved = proved;
  const SecretProof proof =
      guard_.asks_with_secret() ? guard_.secret_proof(ProofRole::kAsker, proved) : SecretProof();
  if (auto* join = std::get_if<Join>(&errand->question)) join->request.secret_proof = proof;
  if (auto* identify = std::get_if<Identify>(&errand->question)) {
    identify->hello.secret_proof = proof;
    return codec_.encode(identify->hello, transport_.output(connection));
  }
  if (std::holds_alternative<Handshake>(errand->question))
    return std::get<Handshake>(take(errand).question).done(proved);
  const Status seed = guard_.check_seed(proved);
  if (seed.ok())
    return codec_.encode(std::get<Join>(errand->question).request, transport_.output(connection));
  if (seed.code() == StatusCode::kUnavailable) return fail(connection, seed);
  Errand refused = take(errand);
  answer_failed(refused.question, seed);
}

size_t PeerErrands::on_bytes(ConnectionId connection, std::string_view available) {
  size_t used = 0;
  while (used < available.size()) {
    const auto errand = find(connection);
    if (errand == errands_.end()) return available.size();  // answered
    const bool join = std::holds_alternative<Join>(errand->question);
    const auto frame =
        read_frame(available.substr(used), join ? kFrameBytesMax : kUnauthenticatedFrameBytesMax);
    if (!frame.ok()) {
      fail(connection, frame.status());
      return available.size();
    }
    if (!frame->has_value()) return used;
    used += (*frame)->bytes;
    on_frame(*errand, **frame);
  }
  return used;
}

void PeerErrands::on_frame(Errand& errand, const Frame& frame) {
  const ConnectionId connection = errand.connection;
  if (std::holds_alternative<Identify>(errand.question)) {
    Result<PeerWelcome> welcome = codec_.decode_welcome(frame);
    if (welcome.ok() && faults_.drops(welcome->node)) return;  // silence, until its time is over
    if (const Status why = welcome.ok() ? check_prover(errand, *welcome) : Status(); !why.ok())
      return fail(connection, why);
    Errand done = take(find(connection));
    const Identify& question = std::get<Identify>(done.question);
    const NodeId refuser = welcome.ok() ? NodeId() : guard_.proven_node(done.proved);
    if (refuser && question.refused_by) question.refused_by(refuser);
    return question.done(std::move(welcome));
  }
  if (frame.type == FrameType::kPeerValues) {
    const Status taken = take_part(errand, frame);
    if (!taken.ok()) fail(connection, taken);
    return;
  }
  Result<JoinAnswer> answer = codec_.decode_join_answer(frame, std::move(errand.parts));
  // Even a refusal needs the proof, because it would end this node's start.
  const Status proof =
      guard_.check_answer_proves_secret(errand.proved, answer.ok() ? answer->secret_proof : SecretProof());
  if (!proof.ok()) {
    const Status& said = answer.ok() ? answer->status : answer.status();
    return fail(connection, said.ok() ? proof
                                      : proof.with_message(
                                            cat(proof.message(), ", and says: ", escaped(said.message()))));
  }
  Errand done = take(find(connection));
  std::get<Join>(done.question).done(answer.ok() ? std::move(*answer) : JoinAnswer{answer.status(), {}, {}});
}

Status PeerErrands::take_part(Errand& errand, const Frame& frame) {
  if (errand.parts.size() + frame.values.size() > kPeerMessageBytesMax)
    return invalid_argument(cat("the answer is larger than the limit of ", kPeerMessageBytesMax, " bytes"));
  errand.parts.append(frame.values);
  return {};
}

void PeerErrands::fail(ConnectionId connection, const Status& why) {
  const auto errand = find(connection);
  if (errand == errands_.end()) return;
  Errand failed = take(errand);
  answer_failed(failed.question, connection_failure(failed.address, why.message()));
}

void PeerErrands::on_closed(ConnectionId connection, const Status& why) { fail(connection, why); }

void PeerErrands::on_tick(Time now) {
  const auto is_due = [&](const Errand& errand) { return now >= errand.by; };
  for (auto due = std::find_if(errands_.begin(), errands_.end(), is_due); due != errands_.end();
       due = std::find_if(errands_.begin(), errands_.end(), is_due)) {
    Errand failed = take(due);
    answer_failed(failed.question, connection_failure(failed.address, "no answer in time"));
  }
}

void PeerErrands::cancel_all(const Status& why) {
  while (!errands_.empty()) {
    Errand cancelled = take(std::prev(errands_.end()));
    answer_failed(cancelled.question, why);
  }
}

}  // namespace ringkv
