// An app that answers first and reads afterwards. It prints its port, and then the length of each body that has ended,
// or "cut off". The path says how it behaves.
import http from 'node:http'
import http2 from 'node:http2'
import https from 'node:https'

const [protocol, key, cert] = process.argv.slice(2)
let release

function serve(req, res) {
  let length = 0
  const read = () => {
    const cutOff = () => console.log('cut off')
    const socket = req.stream ? null : req.socket // with HTTP/2, a body that is cut off ends too
    socket?.once('close', cutOff)
    req.on('data', part => (length += part.length)).on('end', () => {
      socket?.off('close', cutOff)
      console.log(length)
    })
  }
  switch (req.url) {
    case '/text':
      res.end('ok')
      return read()
    case '/empty':
      res.writeHead(204).end()
      return read()
    case '/slow': // slower than net/http waits by itself
      res.end('ok')
      read()
      req.pause()
      return setTimeout(() => req.resume(), 200)
    case '/unread':
      return res.end('ok')
    case '/held':
      release = () => res.end('ok')
      return console.log('held')
    case '/release':
      release()
      return res.end('ok')
  }
}

const server = {
  http: () => http.createServer(serve),
  https: () => https.createServer({ key, cert }, serve),
  http2: () => http2.createSecureServer({ key, cert }, serve),
}[protocol]()
server.listen(0, '127.0.0.1', () => console.log(server.address().port))
process.stdin.on('end', () => process.exit()).resume()
