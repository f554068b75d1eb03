#include "tools/simulation/consistent/backups/note_load.h"

#include <algorithm>

#include "base/text.h"

namespace ringkv::simulation {

NoteLoad::NoteLoad(RegisterRun::Cluster cluster, RegisterLoad& clients)
    : cluster_(cluster), clients_(clients), random_(hash_bytes(clients.settings().seed, "notes")) {}

void NoteLoad::submit(const ClientRequest::Body& request, const ClientPool::Done& done) {
  SimulatedClient& client = clients_.any_client();
  client.submit({request, SimulatedNode::kAnsweredWithin}, done);
  client.end_turn();
}

void NoteLoad::write_chain(size_t writes) {
  if (writes == 0 || !clients_.settings().may_write()) return;
  const Ring& ring = *cluster_.rings.newest();
  if (ring.description().find_bucket(kNoteBucket) == nullptr)
    return submit(ClientCreateBucket{{.name = std::string(kNoteBucket)}}, [](const ClientReply&) {});
  const bool removes = !removable_.empty() && random_.one_in(3);
  Note& note = removes ? *removable_.front() : notes_.emplace_back(Note{cat("note", notes_.size())});
  ClientPut put{.bucket = std::string(kNoteBucket), .key = note.key, .change = PutValue{note.key}};
  if (removes) {
    removable_.pop_front();
    put.change = Delete();
    put.context = note.context;
  }
  if (ring.has_scopes() && random_.one_in(2)) put.scope = {Scope::kLocal};
  NoteHistory::Write& write = removes ? note.history.removal : note.history.put;
  write.invoked = cluster_.history.mark();
  submit(put, [this, &note, &write, removes, writes](const ClientReply& reply) {
    if (!reply.status.ok()) return;
    write.acknowledged = cluster_.history.mark();
    const auto& receipt = std::get<PutReceipt>(reply.body);
    note.is_hinted = note.is_hinted || owners_in(receipt).size() < receipt.acks.size();
    note.context = receipt.context.bytes();
    if (!removes && !note.context.empty()) removable_.push_back(&note);
    World& world = cluster_.world;
    if (world.trace.has_text())
      world.trace.remark(world.events.now(), "backup", note.key,
                         cat(removes ? "deleted" : "put", " in epoch ", receipt.epoch, " on ",
                             short_list(owners_in(receipt)), note.is_hinted ? ", hinted" : ""));
    world.events.after(Duration(), [this, writes] { write_chain(writes - 1); });
  });
}

// A hint can expire, go with a file that was damaged earlier, or reach its owner after the key has moved.
bool NoteLoad::is_owed(const Note& note, const SimulatedBackup& backup) const {
  const Step since = note.history.put.invoked;
  const std::vector<DiskLoss>& losses = cluster_.history.disk_losses();
  const auto may_have_it = [&](const DiskLoss& loss) { return loss.noticed > since || note.is_hinted; };
  if (backup.has_degraded_page() || std::any_of(losses.begin(), losses.end(), may_have_it)) return false;
  const Time now = cluster_.world.events.now();
  return !note.is_hinted ||
         (!backup.is_degraded() && cluster_.rings.rested(kNoteBucket, note.key, since, now) &&
          cluster_.world.calendar.leapt(now) == Duration::zero());
}

std::optional<std::string> NoteLoad::check(const SimulatedBackup& backup, Step moment) const {
  for (const Note& note : notes_) {
    const bool owed = is_owed(note, backup);
    if (note.history.put.acknowledged < moment)
      cluster_.world.sightings.saw(owed ? sighting::kNoteJudged : sighting::kNoteExcused);
    const bool is_in_backup = backup.value_of(std::string(kNoteBucket), note.key) == note.key;
    if (auto wrong = check_note(note.history, is_in_backup, moment, owed)) return cat(note.key, ": ", *wrong);
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
