#include "broker/node/admin/administration.h"

#include <utility>

namespace godwit::node {
namespace {

std::string field_of(const net::HttpRequest& request, std::string_view name) {
  const std::string* value = net::find_field(request.fields, name);
  return value != nullptr ? *value : "";
}

// The rooms net and admin do not know each other.
net::HttpResponse to_http(admin::Response response) {
  net::HttpResponse http{response.status, std::move(response.content_type),
                         std::move(response.body)};
  for (auto& [name, value] : response.fields) {
    http.fields.push_back({std::move(name), std::move(value)});
  }
  return http;
}

}  // namespace

net::HttpResponse open_page(const admin::Handlers& handlers, const net::HttpRequest& request) {
  return to_http(handlers.handle({request.target, field_of(request, "Accept")}));
}

Administration::Administration(const NodeHost::Needs& needs, const access::Sha256& sha256,
                               MetricSheet& metrics)
    : peers_(needs.shards.peers()),
      host_(needs),
      api_({agent_, sha256, metrics, Log(needs.log.of(LogRoom::kAdmin)),
            Log(needs.log.of(LogRoom::kAudit))}) {}

void Administration::serve_by(net::HttpServer& server, bool is_local) {
  server.delegate(std::string(admin::kApiPrefix), is_local ? local_ : remote_);
}

void Administration::start(std::span<const MetricSheet* const> sheets) {
  host_.read_metrics_from(sheets);
  if (peers_ != nullptr) {
    peers_->calls().set_handler([this](std::string question, const admin::Host::Reply& reply) {
      agent_.take(std::move(question), reply);
    });
  }
}

void Administration::stop() {
  if (peers_ != nullptr) {
    peers_->calls().set_handler({});
  }
  agent_.stop();
  api_.stop();
}

admin::ApiRequest Administration::Service::head_of(const net::HttpRequest& request,
                                                   std::string_view peer) const {
  return {request.method,
          request.target,
          field_of(request, "Authorization"),
          field_of(request, "Host"),
          field_of(request, "Origin"),
          std::string(peer),
          is_local_};
}

std::optional<net::HttpResponse> Administration::Service::screen(const net::HttpHead& head,
                                                                 std::string_view peer) {
  admin::ApiRequest request = head_of(head.request, peer);
  request.body_bytes = head.body_bytes;
  auto response = api_.screen(request);
  return response ? std::optional(to_http(*std::move(response))) : std::nullopt;
}

void Administration::Service::serve(net::HttpRequest request, std::string peer,
                                    std::function<void(net::HttpResponse)> reply) {
  admin::ApiRequest whole = head_of(request, peer);
  whole.body_bytes = request.body.size();
  whole.body = std::move(request.body);
  api_.serve(std::move(whole), [its = std::move(reply)](admin::Response response) {
    its(to_http(std::move(response)));
  });
}

}  // namespace godwit::node
