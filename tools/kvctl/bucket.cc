#include "ringkv/json.h"
#include "tools/common/replica_count.h"
#include "tools/kvctl/plain_text.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {

int run(Session& session, const CreateBucketVerb& verb) {
  BucketInfo bucket = verb.bucket;
  for (uint32_t* count : {&bucket.r, &bucket.w}) {
    const Result<uint32_t> number = replicas_for_bucket(session.admin(), *count);
    if (!number.ok()) return fail(number.status());
    *count = *number;
  }
  const Status status = session.admin().create_bucket(bucket);
  return status.ok() ? kDone : fail(status);
}

int run(Session& session, const ChangeBucketVerb& verb) {
  Admin::BucketChange change = verb.change;
  for (std::optional<uint32_t>* count : {&change.r, &change.w}) {
    if (!*count) continue;
    const Result<uint32_t> number = replicas_for_bucket(session.admin(), **count);
    if (!number.ok()) return fail(number.status());
    *count = *number;
  }
  const Status status = session.admin().change_bucket(verb.name, change);
  return status.ok() ? kDone : fail(status);
}

int run(Session& session, const ListBucketsVerb&) {
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok()) return fail(buckets.status());
  write_out(session.target().json ? to_json(*buckets) + '\n' : to_text(*buckets));
  return kDone;
}

}  // namespace ringkv::tools
