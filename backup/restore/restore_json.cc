// The JSON documents of a restore and of a comparison.
#include <utility>

#include "client/api/json/json_document.h"
#include "ringkv/backup.h"
#include "ringkv/json.h"

namespace ringkv {

std::string to_json(const RestoreReport& report) {
  return one_line({{"id", report.id},
                   {"written", report.written},
                   {"skipped", report.skipped},
                   {"expired", report.expired},
                   {"deleted", report.deleted},
                   {"failed", report.failed}});
}

std::string to_json(const ComparisonReport& report) {
  Json document = Json::parse(to_json(report.verified));
  if (!report.verified.damage.empty()) return one_line(document);
  Json first = Json::array();
  for (const KeyDifference& difference : report.first) {
    Json named = {{"kind", name_of(difference.kind)}, {"bucket", difference.bucket}};
    named.update(Json::parse(key_json(difference.key)));
    first.push_back(std::move(named));
  }
  document["cluster"] = {{"equal", report.equal},
                         {"missing", report.missing},
                         {"different", report.different},
                         {"extra", report.extra},
                         {"first", std::move(first)}};
  return one_line(document);
}

}  // namespace ringkv
