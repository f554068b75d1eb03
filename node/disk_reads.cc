#include "node/disk_reads.h"

#include <algorithm>
#include <iterator>
#include <memory>

namespace ringkv {
namespace {

constexpr size_t kErrandReadsMax = 32;
// On a slow disk the first answer doesn't wait for the last.
constexpr Duration kErrandLastsMax = std::chrono::milliseconds(5);

}  // namespace

void DiskReads::add(Time deadline, Read read) {
  clients_.waiting.push_back({deadline, std::move(read)});
  start(clients_);
}

void DiskReads::add_in_background(Read read) {
  background_.waiting.push_back({Time::max(), std::move(read)});
  start(background_);
}

void DiskReads::clear() {
  clients_.waiting.clear();
  background_.waiting.clear();
  closed_ = true;
}

void DiskReads::start(Queue& queue) {
  while (!queue.waiting.empty() && queue.workers < queue.workers_max) {
    if (clock_.now() < queue.waiting.front().deadline) {
      hand_over(queue);
    } else {
      const Read late = std::move(queue.waiting.front().read);
      queue.waiting.pop_front();
      late.then(false);
    }
  }
}

// Its share of what waits, so that none waits much longer than it would have for its own turn.
void DiskReads::hand_over(Queue& queue) {
  const size_t share = std::min(kErrandReadsMax, 1 + (queue.waiting.size() - 1) / queue.workers_max);
  const auto end = queue.waiting.begin() + static_cast<ptrdiff_t>(share);
  auto errand = std::make_shared<Errand>();
  errand->reads.assign(std::make_move_iterator(queue.waiting.begin()), std::make_move_iterator(end));
  queue.waiting.erase(queue.waiting.begin(), end);
  ++queue.workers;
  run_([&clock = clock_, errand](Engine& engine) { errand->work(engine, clock); },
       [this, &queue, errand] { on_back(queue, *errand); });
}

void DiskReads::Errand::work(Engine& engine, const Clock& clock) {
  const Time back_at = clock.now() + kErrandLastsMax;
  while (reads[done++].read.work(engine) == Amount::kLittle && done < reads.size()) {
    if (clock.now() >= std::min(back_at, reads[done].deadline)) return;
  }
}

void DiskReads::on_back(Queue& queue, Errand& errand) {
  --queue.workers;
  if (closed_) return;
  std::vector<Waiting> reads = std::move(errand.reads);
  for (; reads.size() > errand.done; reads.pop_back()) queue.waiting.push_front(std::move(reads.back()));
  for (const Waiting& done : reads) {
    if (!closed_) done.read.then(true);
  }
  start(queue);
}

}  // namespace ringkv
