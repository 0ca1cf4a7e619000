// Stands in for the model's server of docs/guides/ports.md. Its argument is a loopback address.
import express from 'express';

express()
  .get('/v1/models', (request, response) => {
    response.json({ object: 'list', data: [{ object: 'model', id: `model-for-${request.get('Caller-Name')}` }] });
  })
  .listen(11434, process.argv[2])
  .on('listening', () => console.log('ready'));
