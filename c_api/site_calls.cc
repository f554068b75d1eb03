// Lists and renames the sites of a cluster.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "c_api/errors.h"
#include "c_api/store_handle.h"
#include "ringkv/admin.h"
#include "ringkv/c.h"

using ringkv::c_api::borrow;
using ringkv::c_api::clear_output;
using ringkv::c_api::guarded;
using ringkv::c_api::required;
using ringkv::c_api::text_from;
using ringkv::c_api::value_of;

struct ringkv_sites_t {
  std::vector<ringkv::SiteInfo> all;
};

namespace {

const ringkv::SiteInfo* site_at(const ringkv_sites_t* sites, size_t index) {
  return index < ringkv_sites_count(sites) ? &sites->all[index] : nullptr;
}

int hand_out_seconds(const std::optional<double>& figure, double* seconds) {
  if (seconds != nullptr) *seconds = figure.value_or(0);
  return figure.has_value();
}

}  // namespace

ringkv_code_t ringkv_list_sites(ringkv_store_t* store, ringkv_sites_t** sites, ringkv_error_t** error) {
  clear_output(sites);
  return guarded(error, [&] {
    ringkv_sites_t*& output = required(sites, "sites");
    output = new ringkv_sites_t{value_of(ringkv::Admin(*borrow(store)).status()).sites};
  });
}

ringkv_code_t ringkv_rename_site(ringkv_store_t* store, const char* name, const char* new_name,
                                 ringkv_error_t** error) {
  const auto change = [&] {
    ringkv::c_api::require_ok(
        ringkv::Admin(*borrow(store)).rename_site(text_from(name, "name"), text_from(new_name, "new_name")));
  };
  return guarded(error, change, RINGKV_UNKNOWN_OUTCOME);
}

size_t ringkv_sites_count(const ringkv_sites_t* sites) { return sites ? sites->all.size() : 0; }

const char* ringkv_sites_name(const ringkv_sites_t* sites, size_t index) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return site ? site->name.c_str() : nullptr;
}

const char* ringkv_sites_state(const ringkv_sites_t* sites, size_t index) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return site ? site->state.c_str() : nullptr;
}

int ringkv_sites_is_own(const ringkv_sites_t* sites, size_t index) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return site && site->is_own;
}

uint32_t ringkv_sites_replicas(const ringkv_sites_t* sites, size_t index) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return site ? site->replicas : 0;
}

uint32_t ringkv_sites_nodes(const ringkv_sites_t* sites, size_t index) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return site ? site->nodes : 0;
}

uint32_t ringkv_sites_nodes_up(const ringkv_sites_t* sites, size_t index) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return site ? site->nodes_up : 0;
}

uint32_t ringkv_sites_voters(const ringkv_sites_t* sites, size_t index) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return site ? site->voters : 0;
}

int ringkv_sites_round_trip(const ringkv_sites_t* sites, size_t index, double* seconds) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return hand_out_seconds(site ? site->round_trip_seconds : std::nullopt, seconds);
}

int ringkv_sites_lag(const ringkv_sites_t* sites, size_t index, double* seconds) {
  const ringkv::SiteInfo* site = site_at(sites, index);
  return hand_out_seconds(site ? site->lag_seconds : std::nullopt, seconds);
}

void ringkv_sites_free(ringkv_sites_t* sites) { delete sites; }
