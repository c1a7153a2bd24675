package manticore

import (
	"io"
	"slices"
)

// A WordFile has the exceptions, stop words or word forms of a table.
type WordFile struct {
	Name string // as in the header: relative to the table's directory, or absolute
	Size int64  // when the header was written
}

var wordFileKeys = []string{
	"", "tokenizer_settings", "synonyms_file", "syn_file_info", "dictionary_settings", "stopwords_file_infos", "wordforms_file_infos", "name", "info", "size",
}

// ReadWordFiles returns the files that a .meta or a .sph names, except those whose words it has itself
// (src/indexsettings.cpp SaveTokenizerSettings, SaveDictionarySettings). A damaged header names none. The error is for reading.
func ReadWordFiles(in io.Reader) (files []WordFile, err error) {
	isEmbedded := map[string]bool{}
	root, damage, err := readJSON(in, "", func(_ int, key string) bool {
		if key == "synonyms" || key == "stopwords_list" || key == "word_forms" {
			isEmbedded[key] = true
		}
		return slices.Contains(wordFileKeys, key)
	})
	if err != nil || damage != nil {
		return nil, err
	}

	add := func(name, info *jsonValue, list string) {
		if size, ok := info.child("size").integer(); ok && name != nil && !isEmbedded[list] {
			files = append(files, WordFile{name.text, size})
		}
	}

	tokenizer := root.child("tokenizer_settings")
	add(tokenizer.child("synonyms_file"), tokenizer.child("syn_file_info"), "synonyms")
	dictionary := root.child("dictionary_settings")
	for _, file := range dictionary.elements("stopwords_file_infos") {
		add(file.child("name"), file.child("info"), "stopwords_list")
	}
	for _, file := range dictionary.elements("wordforms_file_infos") {
		add(file.child("name"), file.child("info"), "word_forms")
	}
	return files, nil
}
