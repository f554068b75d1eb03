// The replica stamps the keys of a run, and merges the copies of one.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "replication/protocol/run_records.h"
#include "tests/replication/support/replica_floor_fixture.h"

namespace ringkv {
namespace {

class ReplicaRuns : public ReplicaFloor {
 protected:
  static inline const Dot kOld{sample::kA, 1};
  static inline const Dot kNew{sample::kB, 1};

  // Returns a key in the partition of "k", but in another leaf.
  static std::string neighbour() {
    const Place of_k = StoreFixture::place("k");
    for (int number = 0;; ++number) {
      const Place place = StoreFixture::place(cat(number));
      if (place.partition == of_k.partition && place.leaf != of_k.leaf) return cat(number);
    }
  }
  static Record with_version(const Dot& dot, std::vector<Dot> replaced = {},
                             VersionKind kind = VersionKind::kValue) {
    replaced.push_back(dot);
    return {sample::context(replaced),
            {{.dot = dot, .kind = kind, .value = kind == VersionKind::kValue ? "v" : ""}}};
  }
  void store(const Record& record) {
    merge(record);
    read_disk();
    commit();
  }

  void stamp_run(const std::vector<std::string>& keys) {
    StampRun run{++request_, {}};
    for (const std::string& key : keys) {
      StampPut& put = run.stamps.emplace_back();
      put.place = StoreFixture::place(key);
      put.key = key;
      put.deadline = kDeadline;
      put.imported = std::make_shared<const WholeKey>(WholeKey{.key = key, .siblings = {{"imported"}}});
    }
    MessageOutbox outbox;
    replica_->on(std::move(run), {kNow, kWallNow}, outbox);
    carry(outbox);
  }
  static std::string copy_of(const std::string& key, const Record& record) {
    std::string records;
    append_run_record({key, *StoreFixture::encoded(key, record)}, records);
    return records;
  }
  void put_run(const std::string& records) {
    MessageOutbox outbox;
    replica_->on(kOther,
                 RunPut{.request = ++request_,
                        .records = std::make_shared<const std::string>(records),
                        .deadline = kDeadline},
                 {kNow, kWallNow}, outbox);
    carry(outbox);
  }

  // The worker's half of a job and the loop's half are separate steps. Without a job, they do nothing.
  void read_by_job() {
    if (const auto* job = last<DiskJob>()) job_status_ = job->work(*fixture_.engine);
  }
  void end_job(Time now = kNow) {
    const auto* job = last<DiskJob>();
    if (job == nullptr) return;
    MessageOutbox outbox;
    job->then(job_status_, {now, kWallNow}, outbox);
    std::erase_if(sent_, [](const Message& message) { return std::holds_alternative<DiskJob>(message); });
    carry(outbox);
  }
  void finish() {
    read_by_job();
    end_job();
    read_disk();
    commit();
  }

  // Returns the answer to the last request.
  template <class Ack>
  Status status_of() const {
    const Ack* ack = last<Ack>();
    return ack != nullptr && ack->request == request_ ? ack->status : invalid_argument("there is no answer");
  }
  void expect_old_version_replaced() {
    EXPECT_EQ(status_of<StampPutAck>(), Status());
    const Record record = stored();
    EXPECT_TRUE(record.context.covers(kOld));
    ASSERT_EQ(record.versions.size(), 1U);
    EXPECT_EQ(record.versions[0].value, "imported");
  }

  Status job_status_ = unavailable("the job has not run");
};

TEST_F(ReplicaRuns, KeysInEmptyLeavesAreStampedWithoutARead) {
  stamp_run({"k", neighbour()});

  EXPECT_EQ(last<DiskJob>(), nullptr);
  EXPECT_TRUE(reads_.empty());
  ASSERT_NE(last<PutStamped>(), nullptr);
  EXPECT_EQ(read_run_records(*last<PutStamped>()->record).size(), 2U);
  EXPECT_EQ(last<StampPutAck>(), nullptr);
  commit();
  EXPECT_TRUE(commit_.sync);
  EXPECT_EQ(status_of<StampPutAck>(), Status());
}

TEST_F(ReplicaRuns, ReplaceWhatTheDiskHolds) {
  store(with_version(kOld));
  stamp_run({"k"});
  finish();
  expect_old_version_replaced();
}

TEST_F(ReplicaRuns, ALeafWithOnlyATombstoneIsNotEmpty) {
  store(with_version(kOld, {}, VersionKind::kTombstone));
  stamp_run({"k"});
  finish();
  expect_old_version_replaced();
}

TEST_F(ReplicaRuns, AContextWithoutVersionsIsRead) {
  store(bare({kOld}));
  stamp_run({"k"});
  finish();
  expect_old_version_replaced();
}

TEST_F(ReplicaRuns, ALeafStillProvesAbsenceAfterARestart) {
  StoreFixture node;
  const Place place = StoreFixture::place("k");
  node.store->stage(place, node.store->encoded(place, "k", bare({kOld})), RecordHead());
  ASSERT_EQ(node.commit(), Status());

  node.kill();

  EXPECT_FALSE(node.store->is_leaf_empty(place.leaf));
  EXPECT_TRUE(node.store->is_leaf_empty(StoreFixture::place(neighbour()).leaf));
}

// A job would read the disk before the commit, and end after it.
TEST_F(ReplicaRuns, AKeyWithAStagedRecordIsNotRead) {
  merge(with_version(kOld));
  read_disk();

  stamp_run({"k"});
  read_by_job();
  commit();
  end_job();
  commit();

  expect_old_version_replaced();
}

TEST_F(ReplicaRuns, AChangeWaitsWhileItsKeyIsRead) {
  store(with_version(kOld));
  stamp_run({"k"});
  read_by_job();

  merge(with_version(kNew, {kOld}));
  commit();
  end_job();
  commit();
  read_disk();
  commit();

  EXPECT_EQ(stored().versions.size(), 2U);
  EXPECT_TRUE(stored().context.covers(kNew));
}

TEST_F(ReplicaRuns, AKeyThatTheJobHasNotReadIsReadSingly) {
  store(with_version(kOld));
  stamp_run({"k"});
  fixture_.disk.fail(DiskCall::kGet, 1, DiskError::kInputOutput);

  finish();

  EXPECT_FALSE(job_status_.ok());
  expect_old_version_replaced();
}

TEST_F(ReplicaRuns, AFailureBeforeTheFirstStampIsARefusal) {
  store(with_version(kOld));
  stamp_run({"k"});
  end_job(kDeadline);
  commit();

  EXPECT_EQ(status_of<StampPutAck>().code(), StatusCode::kUnavailable);
  EXPECT_EQ(stored().versions.at(0).dot, kOld);
}

TEST_F(ReplicaRuns, AFailureAfterTheFirstStampIsAnUnknownOutcome) {
  store(with_version(kOld));
  stamp_run({neighbour(), "k"});
  end_job(kDeadline);
  commit();

  EXPECT_EQ(status_of<StampPutAck>().code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(fixture_.read(neighbour()).versions.size(), 1U);
}

TEST_F(ReplicaRuns, ACopyIsAcknowledgedAfterTheSyncOfItsLastKey) {
  store(with_version(kOld));
  sent_.clear();
  put_run(copy_of(neighbour(), with_version({sample::kB, 2})) + copy_of("k", with_version(kNew, {kOld})));
  commit();
  read_by_job();
  end_job();
  EXPECT_EQ(last<ReplicaPutAck>(), nullptr);

  commit();

  EXPECT_TRUE(commit_.sync);
  EXPECT_EQ(status_of<ReplicaPutAck>(), Status());
}

// Anti-entropy may have brought the record, without a sync.
TEST_F(ReplicaRuns, ACopyThatIsHeldAlreadyIsSyncedBeforeItCounts) {
  merge(with_version(kNew), nullptr, /*sync=*/false);
  read_disk();
  commit();
  ASSERT_FALSE(fixture_.store->is_synced());

  put_run(copy_of("k", with_version(kNew)));
  finish();

  EXPECT_EQ(status_of<ReplicaPutAck>(), Status());
  EXPECT_TRUE(fixture_.store->is_synced());
}

TEST_F(ReplicaRuns, ACopyThatLeavesAVersionIsMergedButRefused) {
  store(with_version(kOld));
  put_run(copy_of("k", with_version(kNew)));
  finish();

  EXPECT_EQ(status_of<ReplicaPutAck>(),
            condition_failed("holds a version of key 'k' that the import has not replaced", 0));
  EXPECT_EQ(stored().versions.size(), 2U);
}

TEST_F(ReplicaRuns, ACopyThatLeavesATombstoneIsRefused) {
  store(with_version(kOld, {}, VersionKind::kTombstone));
  put_run(copy_of("k", with_version(kNew)));
  finish();
  EXPECT_EQ(status_of<ReplicaPutAck>().code(), StatusCode::kConditionFailed);
}

TEST_F(ReplicaRuns, AnIncompleteOwnerNeitherStampsNorCounts) {
  wholeness_.lose(StoreFixture::place("k").partition);

  stamp_run({"k"});
  finish();
  EXPECT_EQ(status_of<StampPutAck>().reason(), StatusReason::kCannotPropose);
  EXPECT_TRUE(is_absent());

  put_run(copy_of("k", with_version(kNew)));
  finish();
  EXPECT_EQ(status_of<ReplicaPutAck>().code(), StatusCode::kUnavailable);
  EXPECT_EQ(stored().versions.size(), 1U);
}

TEST_F(ReplicaRuns, AreRefusedWhileTooManyKeysWaitForTheDisk) {
  for (int number = 1; number < 16'384; ++number) fixture_.put(cat("waits ", number), "v");
  put_run(copy_of("k", with_version(kOld)));
  EXPECT_EQ(last<ReplicaPutAck>(), nullptr);

  put_run(copy_of("k", with_version(kNew, {kOld})));
  EXPECT_EQ(status_of<ReplicaPutAck>(), overloaded("16384 keys wait for the disk"));
  stamp_run({"k"});
  EXPECT_EQ(status_of<StampPutAck>(), overloaded("16384 keys wait for the disk"));

  finish();
  stamp_run({"k"});
  finish();
  expect_old_version_replaced();
}

TEST_F(ReplicaRuns, MalformedCopiesAreRefusedAsAWhole) {
  const std::string one = copy_of("k", with_version(kNew));
  std::string too_many;
  for (size_t count = 0; count <= kRunKeysMax; ++count) too_many += one;

  for (const std::string& records : {std::string(), one + one.substr(0, one.size() - 1), too_many}) {
    put_run(records);
    finish();
    EXPECT_EQ(status_of<ReplicaPutAck>(), corruption("another node sent a malformed bulk import"));
    EXPECT_TRUE(is_absent());
  }
}

}  // namespace
}  // namespace ringkv
