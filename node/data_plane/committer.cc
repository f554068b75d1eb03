#include "node/data_plane/committer.h"

#include <algorithm>
#include <chrono>

#include "base/plants.h"

namespace ringkv {
namespace {

// A larger batch is worth waking the commit thread, because the loop can meanwhile prepare the next one.
constexpr size_t kBriefBatchBytesMax = size_t{8} << 10;
// The rest of a second is left for the next tick and for the sync itself.
constexpr Duration kBufferedSyncDelay = std::chrono::milliseconds(750);

bool must_sync(const Commit& commit) {
  if (planted(Plant::kSkipFsync)) return false;
  return commit.sync;
}

}  // namespace

void Committer::after_commit(std::function<void()> then) { waiting_.emplace_back(std::move(then)); }

void Committer::on_tick(Time now) {
  bool is_sync_due = now >= sync_due_at_;
  if (planted(Plant::kNeverSyncBuffered)) is_sync_due = false;
  if (is_sync_due || stalls_.wants_probe()) store_.require_sync();
}

void Committer::on_turn_end() {
  if (is_abandoned_ || is_writing_ || !store_.has_staged() || is_paused_) return;
  is_writing_ = true;
  began_at_ = clock_.now();
  committing_.swap(waiting_);
  const auto write = std::make_shared<Write>(Write{store_.take()});
  observer_.on_batch_closed(write->commit);
  const Commit& commit = write->commit;
  stalls_.on_write_begun(commit.bytes);
  sync_due_at_ = commit.sync ? Time::max() : std::min(sync_due_at_, began_at_ + kBufferedSyncDelay);
  if (is_brief(commit)) return write_briefly(write);
  write_on_commit_thread(write);
}

// A sync also has to write the buffered batches before it. Several keys are a sign of several writers, whose
// next batch the loop should prepare meanwhile.
bool Committer::is_brief(const Commit& commit) const {
  if (commit.complete) return false;
  if (!commit.sync) return commit.batch->bytes() <= kBriefBatchBytesMax;
  return commit.keys.size() == 1 && unsynced_bytes_ + commit.batch->bytes() <= kBriefBatchBytesMax;
}

void Committer::abandon() {
  is_abandoned_ = true;
  waiting_.clear();
  committing_.clear();
}

void Committer::write_briefly(const std::shared_ptr<Write>& write) {
  jobs_.run_brief(
      write->commit.sync ? BriefWork::kSync : BriefWork::kWrite,
      [write](Engine& engine) {
        write->status = engine.write_unless_stalled(*write->commit.batch, must_sync(write->commit));
      },
      [this, write] {
        if (write->status || is_abandoned_)
          return on_written(write->commit, write->status.value_or(Status()));
        write_on_commit_thread(write);
      });
}

void Committer::write_on_commit_thread(const std::shared_ptr<Write>& write) {
  jobs_.run(
      Lane::kCommit,
      [write](Engine& engine) {
        const Commit& commit = write->commit;
        const Status completed = commit.complete ? commit.complete(engine, *commit.batch) : Status();
        write->status = completed.ok() ? engine.write(*commit.batch, must_sync(commit)) : completed;
      },
      [this, write] { on_written(write->commit, write->status.value_or(Status())); });
}

// Other batches don't count, or the members would keep each other busy with storing their numbers.
void Committer::note_progress(const Commit& commit) {
  const auto is_vote = [](const Waiting& waiting) {
    const auto* outgoing = std::get_if<Outgoing>(&waiting);
    if (outgoing == nullptr) return false;
    if (const auto* gossip = std::get_if<GossipMessage>(&outgoing->message))
      return std::holds_alternative<Promise>(*gossip) || std::holds_alternative<Accepted>(*gossip);
    return std::holds_alternative<RegisterPromise>(std::get<Message>(outgoing->message));
  };
  if (!commit.keys.empty() || std::any_of(committing_.begin(), committing_.end(), is_vote))
    last_write_batch_ = commit.number;
  if (planted(Plant::kAnnounceUnsynced)) synced_write_batch_ = last_write_batch_;
  if (commit.sync) synced_write_batch_ = last_write_batch_;
}

void Committer::on_written(const Commit& commit, Status status) {
  stalls_.on_write_ended(commit.sync);
  is_writing_ = false;
  if (is_abandoned_) return;
  if (planted(Plant::kIgnoreFailedSync)) status = Status();
  if (!status.ok()) {
    is_abandoned_ = true;
    return observer_.on_commit_failed(std::move(status));
  }
  ++commits_;
  unsynced_bytes_ = commit.sync ? 0 : unsynced_bytes_ + commit.bytes;
  note_progress(commit);
  const Duration took = clock_.now() - began_at_;
  store_.committed(commit);
  observer_.on_batch_written(commit, took);
  std::vector<Waiting> done = std::exchange(committing_, {});
  for (Waiting& waiting : done) {
    if (is_abandoned_) break;  // One of these calls has ended the store.
    if (auto* outgoing = std::get_if<Outgoing>(&waiting)) {
      observer_.on_released(std::move(*outgoing));
    } else {
      std::get<std::function<void()>>(waiting)();
    }
  }
  done.clear();
  committing_.swap(done);  // Keep the vector's capacity for the next batch.
  observer_.on_committed(commit);
}

}  // namespace ringkv
