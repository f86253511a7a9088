package main

import "encoding/binary"

// number and text are protobuf fields, for the few messages that are sent here.
func number(field int, value uint64) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(nil, uint64(field)<<3), value)
}

func text(field int, value []byte) []byte {
	head := binary.AppendUvarint(binary.AppendUvarint(nil, uint64(field)<<3|2), uint64(len(value)))
	return append(head, value...)
}

func join(parts ...[]byte) (all []byte) {
	for _, part := range parts {
		all = append(all, part...)
	}
	return all
}

// each visits the fields of a message; `bytes` is nil for numbers.
func each(message []byte, visit func(field int, value uint64, bytes []byte)) {
	for len(message) > 0 {
		tag, n := binary.Uvarint(message)
		value, m := binary.Uvarint(message[n:])
		message = message[n+m:]
		if tag&7 == 2 {
			visit(int(tag>>3), value, message[:value])
			message = message[value:]
		} else {
			visit(int(tag>>3), value, nil)
		}
	}
}

func put(key string, value []byte) []byte { return join(text(1, []byte(key)), text(2, value)) }

func watch(key string) []byte { return text(1, text(1, []byte(key))) }

// watchPrefix watches all keys that begin so.
func watchPrefix(prefix string) []byte {
	end := []byte(prefix)
	end[len(end)-1]++
	return text(1, join(text(1, []byte(prefix)), text(2, end)))
}

// numbers reads a packed list.
func numbers(bytes []byte) (list []uint64) {
	for len(bytes) > 0 {
		value, n := binary.Uvarint(bytes)
		list = append(list, value)
		bytes = bytes[n:]
	}
	return list
}
