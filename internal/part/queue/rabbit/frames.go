package rabbit

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// The framing of AMQP 0-9-1, section 4.2.
const (
	protocolHeaderSize = 8 // precedes the client's first frame
	frameHeaderSize    = 7 // type, channel and size
	frameEnd           = 0xce
	frameMethod        = 1
	frameContentHeader = 2
	contentPrefixSize  = 12 // class, weight and body size; the properties follow

	maxContentHeader = 16 << 20 // far above RabbitMQ's default frame limit of 128 KiB
	maxShortMethod   = 512      // more than the size of a confirm or of a notice about blocking
)

var errNoAMQP = errors.New("the server sends something that isn't AMQP 0-9-1")

// listener gets frames from the server in their order, before the library sees them. Nothing more is read until a call
// returns. Either function may be nil.
type listener struct {
	// message is called with the properties of each message. closed is closed when the socket is. An error ends the
	// connection.
	message func(closed <-chan struct{}, properties []byte, bodySize uint64) error
	// method is called with each method of at most maxShortMethod bytes. id is its class, followed by its number.
	method func(id uint32, arguments []byte)
}

// frames sits between amqp091-go and the connection, and passes message properties around the library.
//
// The library loses the order of headers and the difference between empty and absent properties. It also closes the
// connection on headers that RabbitMQ accepts, such as the 64-bit integers of Celery's client (type L) or a long list.
// Each reconnect would requeue all prefetched messages, until a quorum queue drops them.
type frames struct {
	io.WriteCloser

	in       *bufio.Reader
	listener listener
	closed   <-chan struct{} // closed when the socket is
	pending  []byte          // the rest of a rewritten frame
	unread   int64           // the remaining bytes of the current frame, which are passed on unchanged

	// outgoing replaces the properties of the next message that is published. Only the publisher sets it.
	outgoing  []byte
	header    []byte // the incomplete header of the frame that is being written
	unwritten int    // the remaining bytes of that frame
	replaced  bool   // those bytes are dropped
	out       []byte
}

func newFrames(conn io.ReadWriteCloser, closed <-chan struct{}, to listener) *frames {
	return &frames{
		WriteCloser: conn, in: bufio.NewReader(conn), listener: to, closed: closed, unwritten: protocolHeaderSize,
	}
}

func (f *frames) Read(p []byte) (int, error) {
	if len(f.pending) == 0 && f.unread == 0 {
		if err := f.nextFrame(); err != nil {
			return 0, err
		}
	}
	if len(f.pending) > 0 {
		n := copy(p, f.pending)
		f.pending = f.pending[n:]
		return n, nil
	}
	n, err := f.in.Read(p[:min(int64(len(p)), f.unread)])
	f.unread -= int64(n)
	return n, err
}

func (f *frames) nextFrame() error {
	header, err := f.in.Peek(frameHeaderSize)
	if err != nil {
		return err
	}
	size := int64(binary.BigEndian.Uint32(header[3:]))
	if header[0] != frameContentHeader {
		f.unread = frameHeaderSize + size + 1
		if header[0] == frameMethod && size <= maxShortMethod && f.listener.method != nil {
			return f.peekMethod(int(f.unread))
		}
		return nil
	}
	if size < contentPrefixSize || size > maxContentHeader {
		return errNoAMQP
	}
	frame := make([]byte, frameHeaderSize+size+1)
	if _, err := io.ReadFull(f.in, frame); err != nil {
		return err
	}
	if frame[len(frame)-1] != frameEnd {
		return errNoAMQP
	}
	content := frame[frameHeaderSize : len(frame)-1]
	const stripped = contentPrefixSize + 2 // plus flags that announce no properties
	f.pending = slices.Concat(frame[:3], []byte{0, 0, 0, stripped}, content[:contentPrefixSize], []byte{0, 0, frameEnd})
	if f.listener.message == nil {
		return nil
	}
	return f.listener.message(f.closed, content[contentPrefixSize:], binary.BigEndian.Uint64(content[4:]))
}

// peekMethod passes the next frame, which has size bytes, to the listener and leaves it unread.
func (f *frames) peekMethod(size int) error {
	frame, err := f.in.Peek(size)
	if err != nil {
		return err
	}
	method := frame[frameHeaderSize : size-1]
	if len(method) < 4 || frame[size-1] != frameEnd {
		return errNoAMQP
	}
	f.listener.method(binary.BigEndian.Uint32(method), method[4:])
	return nil
}

// Write expects messages without properties, and inserts those in f.outgoing. The library serializes its calls.
func (f *frames) Write(p []byte) (int, error) {
	out := f.out[:0]
	for rest := p; len(rest) > 0; {
		if f.unwritten > 0 {
			n := min(len(rest), f.unwritten)
			if !f.replaced {
				out = append(out, rest[:n]...)
			}
			rest = rest[n:]
			f.unwritten -= n
			continue
		}
		f.header = append(f.header, rest[0])
		rest = rest[1:]
		f.replaced = f.header[0] == frameContentHeader
		if len(f.header) < frameHeaderSize || (f.replaced && len(f.header) < frameHeaderSize+contentPrefixSize) {
			continue
		}
		f.unwritten = frameHeaderSize + int(binary.BigEndian.Uint32(f.header[3:])) + 1 - len(f.header)
		if f.replaced {
			binary.BigEndian.PutUint32(f.header[3:], uint32(contentPrefixSize+len(f.outgoing)))
			out = append(append(append(out, f.header...), f.outgoing...), frameEnd)
		} else {
			out = append(out, f.header...)
		}
		f.header = f.header[:0]
	}
	f.out = out
	if _, err := f.WriteCloser.Write(out); err != nil {
		return 0, err
	}
	return len(p), nil
}
