// The calls for TLS, tokens and the audit log. ringkv_options_set_audit_queue is in log.cc.
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "c_api/errors.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/admin.h"
#include "ringkv/c.h"
#include "ringkv/json.h"

using ringkv::c_api::borrow;
using ringkv::c_api::clear_output;
using ringkv::c_api::duration_from;
using ringkv::c_api::guarded;
using ringkv::c_api::required;
using ringkv::c_api::set;
using ringkv::c_api::text_from;
using ringkv::c_api::value_of;

struct ringkv_token_t {
  std::string text;
  std::string ca_pem = {};
  std::string credentials = {};
};

// ---- Options

ringkv_code_t ringkv_options_set_audit(ringkv_options_t* options, ringkv_audit_function_t audit,
                                       void* argument) {
  return set(options, __func__, [&](ringkv::Options& to) {
    required(audit, "audit");
    to.audit = [audit, argument](std::string_view json) { audit(argument, std::string(json).c_str()); };
  });
}

ringkv_code_t ringkv_client_options_set_credentials_file(ringkv_client_options_t* options, const char* path) {
  return set(options, __func__, [&](auto& to) { to.credentials_file = text_from(path, "path"); });
}

ringkv_code_t ringkv_client_options_set_ca_pem(ringkv_client_options_t* options, const char* pem) {
  return set(options, __func__, [&](auto& to) { to.ca_pem = text_from(pem, "pem"); });
}

ringkv_code_t ringkv_client_options_set_token(ringkv_client_options_t* options, const char* token) {
  return set(options, __func__, [&](auto& to) { to.token = text_from(token, "token"); });
}

ringkv_code_t ringkv_client_options_set_data_directory(ringkv_client_options_t* options, const char* path) {
  return set(options, __func__, [&](auto& to) { to.data_directory = text_from(path, "path"); });
}

// ---- Calls

ringkv_code_t ringkv_reload_tls(ringkv_store_t* store, ringkv_error_t** error) {
  return guarded(error, [&] {
    const std::shared_ptr<ringkv::Db> peer = std::dynamic_pointer_cast<ringkv::Db>(borrow(store));
    if (!peer)
      ringkv::c_api::refuse(RINGKV_INVALID_ARGUMENT,
                            "only a peer has TLS files to reload, and this is a client");
    ringkv::c_api::require_ok(peer->reload_tls());
  });
}

ringkv_code_t ringkv_create_token(ringkv_store_t* store, const char* name, size_t role_count,
                                  const char* const* roles, uint64_t ttl_ms, ringkv_token_t** token,
                                  ringkv_error_t** error) {
  clear_output(token);
  const auto create = [&] {
    ringkv_token_t*& created = required(token, "token");
    if (role_count > 0) required(roles, "roles");
    std::vector<std::string> texts;
    for (size_t i = 0; i < role_count; ++i) texts.emplace_back(text_from(roles[i], "a role"));
    std::optional<std::chrono::milliseconds> ttl;
    if (ttl_ms != 0) ttl = duration_from(ttl_ms);
    const std::shared_ptr<ringkv::Store> borrowed = borrow(store);
    ringkv::Admin admin(*borrowed);
    const ringkv::NewToken made =
        value_of(admin.create_token(text_from(name, "name"), std::move(texts), ttl));
    created =
        new ringkv_token_t{made.token, made.ca_pem, ringkv::credentials_json(made, admin.http_addresses())};
  };
  return guarded(error, create, RINGKV_UNKNOWN_OUTCOME);
}

ringkv_code_t ringkv_revoke_token(ringkv_store_t* store, const char* name, size_t* unconfirmed,
                                  ringkv_error_t** error) {
  clear_output(unconfirmed);
  const auto revoke = [&] {
    const ringkv::Revocation revocation =
        value_of(ringkv::Admin(*borrow(store)).revoke_token(text_from(name, "name")));
    if (unconfirmed != nullptr) *unconfirmed = revocation.unconfirmed.size();
  };
  return guarded(error, revoke, RINGKV_UNKNOWN_OUTCOME);
}

ringkv_code_t ringkv_create_join_token(ringkv_store_t* store, uint64_t ttl_ms, ringkv_token_t** token,
                                       ringkv_error_t** error) {
  clear_output(token);
  const auto create = [&] {
    ringkv_token_t*& created = required(token, "token");
    created = new ringkv_token_t{
        value_of(ringkv::Admin(*borrow(store)).create_join_token(duration_from(ttl_ms))).token};
  };
  return guarded(error, create, RINGKV_UNKNOWN_OUTCOME);
}

const char* ringkv_token_text(const ringkv_token_t* token) { return token ? token->text.c_str() : nullptr; }

const char* ringkv_token_ca_pem(const ringkv_token_t* token) {
  return token ? token->ca_pem.c_str() : nullptr;
}

const char* ringkv_token_credentials(const ringkv_token_t* token) {
  return token ? token->credentials.c_str() : nullptr;
}

void ringkv_token_free(ringkv_token_t* token) { delete token; }
