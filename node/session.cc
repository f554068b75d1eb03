#include "node/session.h"

#include "base/text.h"
#include "client/api/calls/client_wording.h"

namespace ringkv {
namespace {

const ClientPut& put_of(const ClientRequest& request) { return std::get<ClientPut>(request.body); }

}  // namespace

Session::Session(uint64_t random_bits, const Clock& clock, RequestService& service)
    : clock_(clock), service_(service), operation_ids_(random_bits) {}

void Session::submit(ClientRequest&& request, Done&& done) {
  if (auto* get = std::get_if<ClientGet>(&request.body)) get->reads_own_copy = true;
  auto* put = std::get_if<ClientPut>(&request.body);
  if (put != nullptr && !put->is_atomic()) put->hashes = hashes_of(put->bucket, put->key);
  const std::optional<SeenContexts::Key> key = SeenContexts::key_of(request);
  if (!key) return service_.submit(caller_, std::move(request), std::move(done));
  if (put == nullptr) return get(*key, std::move(request), std::move(done));

  // The node would take a write that has waited here for one that it had accepted.
  if (service_.is_leaving()) return service_.submit(caller_, std::move(request), std::move(done));
  const Number number = ++last_number_;
  if (!put->operation) put->operation = operation_ids_.next();
  if (!put->traits().is_ordered || order_.enter(key->identity, number))
    return begin(*key, std::move(request), std::move(done));
  const Time deadline = clock_.now() + request.timeout;
  wait(number, {std::move(request), std::move(done), *key, deadline});
}

void Session::get(const SeenContexts::Key& key, ClientRequest&& request, Done&& done) {
  std::string offered = seen_.offer(key.identity, request);
  service_.submit(caller_, std::move(request),
                  [this, key, offered = std::move(offered), done = std::move(done)](ClientReply reply) {
                    seen_.note(key, reply, offered);
                    done(std::move(reply));
                  });
}

void Session::wait(Number number, Write write) {
  const size_t bytes = bytes_of(put_of(write.request));
  if (waiting_.size() >= kWaitingMax || waiting_bytes_ + bytes > kWaitingBytesMax) {
    order_.give_up(write.key.identity, number);
    return write.done({.status = overloaded(cat(subject_of(write.request), waiting_.size(), " writes of ",
                                                human_bytes(waiting_bytes_),
                                                " are queued behind earlier writes of the same keys in this "
                                                "process; wait for some to finish"))});
  }
  waiting_bytes_ += bytes;
  deadlines_.emplace(write.deadline, number);
  waiting_.emplace(number, std::move(write));
}

Session::Write Session::end_waiting(Number number) {
  Write write = std::move(waiting_.extract(number).mapped());
  waiting_bytes_ -= bytes_of(put_of(write.request));
  deadlines_.erase({write.deadline, number});
  return write;
}

void Session::begin(const SeenContexts::Key& key, ClientRequest&& request, Done&& done) {
  auto& put = std::get<ClientPut>(request.body);
  if (put.wants_seen()) put.seen = seen_.seen(key.identity);
  auto on_reply = [this, key, operation = put.operation, first_tried = put.first_tried,
                   is_ordered = put.traits().is_ordered, offered = seen_.offer(key.identity, request),
                   done = std::move(done)](ClientReply reply) {
    seen_.note(key, reply, offered);
    name_operation(reply, operation, first_tried);
    done(std::move(reply));
    if (is_ordered) begin_next(key.identity);
  };
  service_.submit(caller_, std::move(request), std::move(on_reply));
}

// Not recursive, however many the node refuses at once.
void Session::begin_next(const KeyIdentity& key) {
  const std::optional<Number> next = order_.leave(key);
  if (!next) return;
  due_.push_back(end_waiting(*next));
  if (std::exchange(beginning_, true)) return;
  while (!due_.empty()) {
    Write write = std::move(due_.front());
    due_.pop_front();
    write.request.timeout = std::max(Duration(1), write.deadline - clock_.now());
    write.request.is_accepted = true;
    begin(write.key, std::move(write.request), std::move(write.done));
  }
  beginning_ = false;
}

void Session::on_tick(Time now) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const Number number = deadlines_.begin()->second;
    const Write write = end_waiting(number);
    order_.give_up(write.key.identity, number);
    write.done({.status = unavailable(
                    cat(subject_of(write.request), "timed out after ", text_of(write.request.timeout),
                        ", an earlier write of the key by this process is still under way"))});
  }
}

}  // namespace ringkv
