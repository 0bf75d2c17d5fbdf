// Makes one request with npm's `coap`. It takes those flags of coap-client that the tests use.
'use strict';

const dgram = require('node:dgram');
const fs = require('node:fs');
const { parseArgs } = require('node:util');
const coap = require('coap');

const ECHO = '252';
const BLOCK_BYTES = 1024;
const text = { type: 'string' };
const flag = { type: 'boolean' };
const { values, positionals } = parseArgs({
  options: { m: text, f: text, o: text, t: text, s: text, N: flag, w: flag },
  allowPositionals: true,
});
const url = new URL(positionals[0]);
const payload = values.f ? fs.readFileSync(values.f) : Buffer.alloc(0);
// The default agent closes its socket whenever it is idle.
const agent = new coap.Agent({ socket: dgram.createSocket('udp4').bind(0, url.hostname) });

function ask(options) {
  const request = agent.request({
    hostname: url.hostname,
    port: Number(url.port),
    pathname: url.pathname,
    query: url.search.slice(1),
    method: values.m.toUpperCase(),
    confirmable: !values.N,
    observe: Boolean(values.s),
    contentFormat: values.t,
    options,
  });
  if (payload.length > BLOCK_BYTES) {
    request.setOption('Block1', Buffer.of(Math.log2(BLOCK_BYTES) - 4));
  }
  return new Promise((resolve) => request.on('response', resolve).end(payload));
}

async function main() {
  let response = await ask({});
  const echo = response.options.find((option) => String(option.name) === ECHO);
  if (response.code === '4.01' && echo) {
    response = await ask({ [ECHO]: echo.value });
  }
  if (!response.code.startsWith('2')) {
    console.error(response.code);
  } else if (values.s) {
    response.on('data', (data) => console.log(String(data)));
    process.on('SIGINT', () => response.close(true));
    return;
  } else {
    fs.writeFileSync(values.o, response.payload);
  }
  process.exit();
}

main();
