#include "broker/admin/api/openapi.h"

#include <algorithm>

#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"
#include "broker/admin/api/call.h"

namespace godwit::admin {

struct ProblemFacts {
  std::string type;
  std::string title;
  unsigned status = 0;
  std::string detail;
  // These two are the form of the HTTP door.
  std::string error;
  std::string message;
};
GODWIT_FIELDS(ProblemFacts, type, title, status, detail, error, message);

namespace {

constexpr const char* kOpenApiFrame = R"({
  "openapi": "3.1.0",
  "info": {
    "title": "Godwit administration",
    "version": "1",
    "description": "Any node answers for the whole cluster. `missing` names the nodes whose part is not in an answer. A list has further pages while `next` is not null, even after a short or empty page. Later versions may add fields."
  },
  "servers": [{"url": "/api/v1"}],
  "security": [{"token": []}],
  "paths": {},
  "components": {
    "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
    "responses": {"Problem": {
      "description": "The request has failed.",
      "content": {"application/problem+json": {"schema": {}}}
    }},
    "schemas": {}
  }
})";

Json parameter_schema(const Parameter& parameter) {
  using enum Parameter::Type;
  Json schema = typed_schema(parameter.type == kNumber   ? "integer"
                             : parameter.type == kFlag   ? "boolean"
                             : parameter.type == kObject ? "object"
                                                         : "string");
  if (parameter.takes_json) {
    schema["type"] = Json::array({"string", "object", "array"});
  }
  schema["description"] = parameter.help;
  if (parameter.type == kChoice) {
    schema["enum"] = split(parameter.choices, ' ');
  } else if (parameter.type == kNumber) {
    schema["minimum"] = parameter.min;
    schema["maximum"] = parameter.max;
  }
  if (parameter.fallback) {
    schema["default"] = *parameter.fallback;
  }
  return schema;
}

void describe_parameters(const Route& route, Json& operation) {
  Json body = typed_schema("object");
  for (const Parameter& parameter : route.parameters) {
    const Route::Place place = route.place_of(parameter);
    if (place == Route::Place::kBody) {
      body["properties"][std::string(parameter.name)] = parameter_schema(parameter);
      if (parameter.is_required) {
        body["required"].push_back(parameter.name);
      }
      continue;
    }
    Json& one = operation["parameters"].emplace_back();
    one["name"] = parameter.name;
    one["in"] = place == Route::Place::kPath ? "path" : "query";
    one["required"] = parameter.is_required;
    one["schema"] = parameter_schema(parameter);
    if (place == Route::Place::kPath) {
      one["description"] =
          "A proxy may change a path. With `-` here, the query has the value under this name.";
    }
  }
  if (body.contains("properties")) {
    body["additionalProperties"] = false;
    operation["requestBody"]["required"] = body.contains("required");
    operation["requestBody"]["content"]["application/json"]["schema"] = std::move(body);
  }
}

// "DELETE sessions/{client_id}/queue" becomes "delete_sessions_by_client_id_queue".
std::string operation_id_of(const Route& route) {
  std::string id = in_lower_case(route.method);
  for (const std::string_view segment : split(route.path, '/')) {
    id += segment.starts_with('{') ? "_by_" : "_";
    id += segment.starts_with('{') ? segment.substr(1, segment.size() - 2) : segment;
  }
  std::ranges::replace(id, '-', '_');
  return id;
}

Json describe_route(const Route& route, Json& schemas) {
  Json operation = Json::object();
  operation["operationId"] = operation_id_of(route);
  operation["summary"] = route.summary;
  operation["x-role"] = name_of(route.role);
  if (!route.command.empty()) {
    operation["x-command"] = "godwit ctl " + std::string(route.command);
  }
  describe_parameters(route, operation);
  Json& responses = operation["responses"];
  responses["200"]["description"] = "The request has succeeded.";
  if (Json schema = route.handler->schema(schemas); schema.is_null()) {
    responses["200"]["content"]["application/octet-stream"] = Json::object();
  } else {
    responses["200"]["content"]["application/json"]["schema"] = std::move(schema);
  }
  responses["default"]["$ref"] = "#/components/responses/Problem";
  return operation;
}

std::string write_openapi() {
  Json document = parse_json(kOpenApiFrame).value();
  Json schemas = Json::object();
  for (const Route& route : routes()) {
    document["paths"]['/' + std::string(route.path)][in_lower_case(route.method)] =
        describe_route(route, schemas);
  }
  Json& components = document["components"];
  components["responses"]["Problem"]["content"]["application/problem+json"]["schema"] =
      schema_of<ProblemFacts>(schemas);
  components["schemas"] = std::move(schemas);
  return document.dump(1) + '\n';
}

}  // namespace

const std::string& openapi_document() {
  static const std::string kDocument = write_openapi();
  return kDocument;
}

std::string problem_document(const Problem& problem) {
  return text_of(json_of(ProblemFacts{"urn:godwit:problem:" + std::string(problem.kind.name),
                                      std::string(problem.kind.title), problem.kind.status,
                                      problem.detail, std::string(problem.kind.name),
                                      problem.detail})) +
         '\n';
}

}  // namespace godwit::admin
