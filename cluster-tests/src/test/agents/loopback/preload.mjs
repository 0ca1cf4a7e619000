// Ends a Node.js worker before it connects to another host. A framework could catch an exception.
import { Socket } from 'node:net';

const connect = Socket.prototype.connect;

Socket.prototype.connect = function (...parameters) {
  const [options, second] = parameters.flat();
  const host = options.host ?? second;
  if (typeof host === 'string' && host !== '127.0.0.1') {
    console.error(`The recipe tries to reach ${host}, but its test allows only loopback.`);
    process.exit(1);
  }
  return connect.apply(this, parameters);
};
