// Runs oidc-provider on loopback, with one client that may ask for tokens.
// The arguments are the port, the algorithm, and a file with the private keys as a JWKS.
import { readFileSync } from "node:fs";
import Provider from "oidc-provider";

const [port, alg, file] = process.argv.slice(2);
const provider = new Provider(`http://127.0.0.1:${port}`, {
  jwks: JSON.parse(readFileSync(file, "utf8")),
  clients: [{
    client_id: "thing1",
    client_secret: "the secret of thing1",
    token_endpoint_auth_method: "client_secret_post",
    id_token_signed_response_alg: alg,
    grant_types: ["client_credentials"],
    response_types: [],
    redirect_uris: [],
  }],
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      enabled: true,
      getResourceServerInfo: (_, audience) => (
        { audience, scope: "sensor reader", accessTokenFormat: "jwt", jwt: { sign: { alg } } }),
    },
  },
  ttl: { ClientCredentials: 3600 },
});
provider.listen(Number(port), "127.0.0.1", () => console.log("ready"));
