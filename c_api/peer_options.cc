// The options of a peer, with a setter for each row of base/option_table.h. The setters of callbacks are in
// log.cc and security_calls.cc.
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "base/option_table.h"
#include "c_api/settings.h"

namespace ringkv::c_api {

void assign_option(bool& option, int value) { option = value != 0; }
void assign_option(uint32_t& option, uint32_t value) { option = value; }
void assign_option(uint64_t& option, uint64_t value) { option = value; }
void assign_option(double& option, double value) { option = value; }
void assign_option(std::chrono::milliseconds& option, uint64_t ms) { option = duration_from(ms); }
void assign_option(std::string& option, const char* value) { option = text_from(value, "the value"); }
void assign_option(Durability& option, int value) { option = enum_from(value, Durability::kBuffered); }
void assign_option(Placer& option, int value) { option = enum_from(value, Placer::kHashed); }
void assign_option(LogSeverity& option, int value) { option = enum_from(value, LogSeverity::kError); }

void assign_option(std::vector<std::string>& option, const char* value) {
  assign_option(option.emplace_back(), value);
}

template <class T, class Value>
void assign_option(std::optional<T>& option, Value value) {
  assign_option(option.emplace(), value);
}

}  // namespace ringkv::c_api

ringkv_options_t* ringkv_options_create() { return ringkv::c_api::create_options<ringkv_options_t>(); }
void ringkv_options_free(ringkv_options_t* options) { ringkv::c_api::free_options(options); }

void ringkv_options_cancel(ringkv_options_t* options) {
  if (options != nullptr) options->cancelled = true;
}

#define RINGKV_OPTION_SETTER(member, flag, setter, Value, sharing)                                        \
  ringkv_code_t ringkv_options_##setter(ringkv_options_t* options, Value value) {                         \
    const auto change = [value](ringkv::Options& to) { ringkv::c_api::assign_option(to.member, value); }; \
    return ringkv::c_api::set(options, __func__, change);                                                 \
  }
RINGKV_OPTION_TABLE(RINGKV_OPTION_SETTER)
#undef RINGKV_OPTION_SETTER
